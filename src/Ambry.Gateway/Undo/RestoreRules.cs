using Ambry.Access;
using Ambry.Access.Acls;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.InProcess;
using Ambry.Gateway.Pipeline;
using Ambry.Gateway.Scanning;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Encryption;
using Ambry.Objects.Undo;
using Ambry.S3.Errors;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Undo;

/// <summary>Applies the rules of a write to the restore of a deleted object. Thread safe.</summary>
public sealed class RestoreRules
{
    private readonly InProcessCalls _calls;
    private readonly ObjectRules _rules;
    private readonly Requester _operator;

    internal RestoreRules(InProcessCalls calls, ObjectRules rules, GatewayOptions options)
    {
        (_calls, _rules) = (calls, rules);
        var root = new Principal(PrincipalKind.Account, options.OwnerId, options.OwnerDisplayName);
        _operator = Requester.Worker(root) with { Exemption = PolicyExemption.Whole };
    }

    /// <summary>Returns why an operator cannot change the bucket's objects here; null if that is possible.</summary>
    public Task<string?> CheckBucketAsync(BucketRecord bucket, CancellationToken token) =>
        FindRefusalAsync(BeginAsync(bucket, token));

    /// <summary>Adds what the access settings of its buckets mean for a plan.</summary>
    /// <param name="source">The plan's source; a deleted one with all its settings.</param>
    public async Task<RestorePlan> CompleteAsync(RestorePlan plan, BucketRecord source, CancellationToken token)
    {
        var access = plan.Target is { } target ? await _rules.Access.FindAsync(target, token) : null;
        bool isPublic = access is null
            || (access.Policy is { IsPublic: true } && !access.Block.HasFlag(PublicAccessBlock.RestrictPublicBuckets));
        ReadOnlyMemory<byte>? policy = !isPublic ? default(ReadOnlyMemory<byte>?)
            : source.Settings.TryGetValue(BucketSettingNames.Policy, out var kept) ? kept
            : await _rules.Policy.FindStoredAsync(source, token);
        bool wasPublic = policy is { } stored && PolicyCodec.Read(stored) is { IsPublic: true };
        bool opens = isPublic && !wasPublic && plan.Target is not null;
        return plan with
        {
            ToPrivate = field => ToPrivate(field, source.Owner),
            IsTargetPublic = isPublic && access is not null,
            PublishesSource = opens && plan.Target!.Name != source.Name,

            // A bucket of the same name stands for its predecessor, and is no target that somebody has chosen.
            PublicSince = wasPublic
                ? (await _rules.Blocks.ListLiftsAsync(source, token))
                    .Append(PolicyCodec.PublicSinceOf(policy!.Value)).Max()
                : opens && plan.Target!.Name == source.Name ? await DatePolicyAsync(plan.Target, token)
                : null,
        };
    }

    /// <summary>The check of an operator's restore, which no policy binds.</summary>
    /// <param name="isOwnBucket">Whether the target is the objects' bucket, or was restored from it.</param>
    public RestoreCheck ForOperator(BucketRecord target, bool isOwnBucket, CancellationToken token)
    {
        return (source, _) => FindRefusalAsync(RunAsync(source));

        async Task RunAsync(StoredObject source)
        {
            var call = await BeginAsync(target, token);
            bool isOwn = isOwnBucket || source.Path.Bucket == target.Ref;
            if (!isOwn && !source.Version.IsDeleteMarker && !source.Version.IsEncrypted()
                && await _rules.Encryption.Document.FindEffectiveAsync(target, token) is { Algorithm: not null })
            {
                throw new S3Exception(S3Errors.InvalidRequest, "It is unencrypted, and the bucket encrypts objects.");
            }

            // An operator has no customer's key, and a refusal would keep the object from its bucket for good.
            if (!isOwn || Envelope.Of(source.Version.Fields)?.Kind != EncryptionKind.Customer)
            {
                await RequireContentAsync(call, source);
            }
        }
    }

    internal static async Task<string?> FindRefusalAsync(Task check)
    {
        try
        {
            await check;
            return null;
        }
        catch (S3Exception refusal)
        {
            return refusal.Message;
        }
    }

    /// <summary>The master key must be usable, and the bucket's upload check must pass the content.</summary>
    internal async Task RequireContentAsync(OperationCall call, StoredObject source)
    {
        await _rules.Encryption.RequireUsableAsync(call, source.Version.Fields);
        if (UploadChecks.AppliesTo(call) && !source.Version.IsDeleteMarker)
        {
            await _rules.Checks.CheckObjectAsync(call, source, dataKey: null);
        }
    }

    /// <summary>Keeps the object's owner, and the grants to it and to the bucket's owner.</summary>
    private static ReadOnlyMemory<byte> ToPrivate(ReadOnlyMemory<byte> field, string bucketOwner)
    {
        var acl = AclCodec.Read(field.Span, bucketOwner);
        AclGrant[] own = [.. acl.Grants.Where(grant => grant.Account == acl.Owner || grant.Account == bucketOwner)];
        return own.Length == acl.Grants.Count ? field
            : acl.Owner == bucketOwner ? default
            : AclCodec.Write(new(acl.Owner, own), bucketOwner) ?? default;
    }

    private async Task<DateTimeOffset> DatePolicyAsync(BucketRecord bucket, CancellationToken token) =>
        (await _rules.Policy.FindStoredAsync(bucket, token) is { } stored ? PolicyCodec.PublicSinceOf(stored) : null)
        ?? bucket.CreatedAt;

    /// <summary>No rule for an operator depends on the key.</summary>
    private Task<InProcessCall> BeginAsync(BucketRecord bucket, CancellationToken token) =>
        _calls.AuthorizeAsync(_operator, new(S3OperationKind.PutObject, bucket.Name, "restored"), token);
}
