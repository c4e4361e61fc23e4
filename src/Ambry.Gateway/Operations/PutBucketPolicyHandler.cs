using System.Text;
using System.Text.Unicode;
using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Payload;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>PUT ?policy: validates the document and stores its text unchanged.</summary>
internal sealed class PutBucketPolicyHandler(IObjectStore store, AccountBlocks accounts, GatewayOptions options)
    : IOperationHandler
{
    /// <summary>AWS's limit, without white space.</summary>
    private const int SizeMax = 20 * 1024;
    private const string Action = "s3:PutBucketPolicy";
    private const string ConfirmHeader = "x-amz-confirm-remove-self-bucket-access";

    public S3OperationKind Kind => S3OperationKind.PutBucketPolicy;

    public async Task HandleAsync(S3Call call)
    {
        var policy = await ReadAsync(call);
        var ids = ResolvePrincipals(call, policy);
        var target = call.TargetFor(key: default) with { Access = call.Access with { Policy = policy } };
        if (policy.IsPublic
            && (call.Access.Block | (await accounts.ReadAsync(call.BucketOwner, call.Aborted) ?? default))
                .HasFlag(PublicAccessBlock.BlockPublicPolicy))
        {
            throw Permissions.Deny(call, Action, target, Denial.BlockPublicPolicy);
        }

        if (call.Permissions.Decide(call, Action, target).Grant is null
            && !"true".Equals(call.Header(ConfirmHeader), StringComparison.OrdinalIgnoreCase))
        {
            throw new S3Exception(
                S3Errors.AccessDenied,
                $"The new policy would keep you from changing it again. Send {ConfirmHeader}: true to store it.");
        }

        // An earlier release would ignore the policy's Deny statements.
        (await store.RequireUpgradeAsync(call.Aborted)).Require(call);
        (await store.SetBucketSettingAsync(
            call.Bucket, BucketSettingNames.Policy, PolicyCodec.Write(policy, ids), call.Aborted)).Require(call);
        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status204NoContent);
    }

    /// <summary>Checks that every named principal exists, and returns what ties each name to its principal.</summary>
    private static Dictionary<string, string> ResolvePrincipals(S3Call call, Policy policy)
    {
        var ids = policy.FindGenerations(call.Owners.Directory);
        foreach (var name in policy.NamedPrincipals)
        {
            var found = call.Owners.Directory.FindPrincipal(name);
            if (found is { UniqueId: { } id } && (found.Arn == name || found.IssuerArn == name))
            {
                ids[name] = id;
            }
            else if (found?.AccountNumber != name)
            {
                throw Unknown(name);
            }
        }

        return policy.NamedOwners.FirstOrDefault(id => call.Owners.Find(id) is null) is { } owner
            ? throw Unknown(owner)
            : ids;
    }

    private static S3Exception Unknown(string name) =>
        new(S3Errors.MalformedPolicy, "Invalid principal in policy") { Extras = [new("Detail", name)] };

    private static S3Exception TooLarge() => new(
        S3Errors.MalformedPolicy, $"Normalized policy document exceeds the maximum allowed size of {SizeMax} bytes");

    private async Task<Policy> ReadAsync(S3Call call)
    {
        var body = call.Http.Request.ContentLength > options.SmallDocumentBytesMax
            ? throw TooLarge()
            : await BucketDocuments.ReadAsync(store, call, BodyRules.Document, options.SmallDocumentBytesMax);
        var text = Utf8.IsValid(body.Span)
            ? Encoding.UTF8.GetString(body.Span)
            : throw new S3Exception(S3Errors.MalformedPolicy, "Policies must be encoded in UTF-8");
        var whiteSpace = text.Length - Policy.SizeOf(text);
        return body.Length - whiteSpace > SizeMax ? throw TooLarge()
            : Policy.TryParseForBucket(text, call.BucketName, out var policy, out var error) ? policy
            : throw new S3Exception(S3Errors.MalformedPolicy, error);
    }
}
