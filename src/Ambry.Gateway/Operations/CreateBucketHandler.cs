using Ambry.Access;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Documents;
using Ambry.Gateway.Minio;
using Ambry.Gateway.Pipeline;
using Ambry.Gateway.Scanning;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Locks;
using Ambry.S3.Names;
using Ambry.S3.Operations;
using Ambry.S3.Payload;
using Ambry.S3.Tags;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>
/// PUT on a bucket. If the client already owns it, the request succeeds in us-east-1, where scripts rely on that, and
/// returns BucketAlreadyOwnedByYou elsewhere.
/// </summary>
internal sealed class CreateBucketHandler(IObjectStore store, AccountBlocks accounts, GatewayOptions options)
    : IOperationHandler
{
    // The legacy name of AWS's first region outside America, which older clients still send.
    private const string OldEurope = "EU";
    private const string Ireland = "eu-west-1";

    private const string OldestRegion = "us-east-1";

    public S3OperationKind Kind => S3OperationKind.CreateBucket;

    /// <summary>The ownership is stored with the bucket, so a later change of the default does not affect it.</summary>
    public static List<KeyValuePair<string, ReadOnlyMemory<byte>>> DefaultSettings(GatewayOptions options) =>
        options.DefaultOwnership == OwnershipControls.Default
            ? []
            : [new(BucketSettingNames.Ownership, BucketDocument.ToBytes(options.DefaultOwnership))];

    public async Task HandleAsync(S3Call call)
    {
        BucketName.Validate(call.BucketName, allowsReserved: options.IsLenient);
        var target = AccessTarget.Unowned(new Resource(call.BucketName, Key: default));
        var settings = await ReadAccessAsync(call, target);
        settings.AddRange(LockValues.WantsBucketLock(call.Request.Headers) ? BucketLock.InitialSettings() : []);
        var body = await RequestBody.ReadDocumentAsync(call, BodyRules.Document, options.SmallDocumentBytesMax);
        if (!body.IsEmpty)
        {
            var wanted = CreateBucketConfiguration.Parse(body);
            CheckLocation(wanted.LocationConstraint);
            if (wanted.Tags.Count > 0)
            {
                call.Permissions.Require(call, "s3:TagResource", target);
                settings.Add(new(BucketSettingNames.Tagging, BucketDocument.ToBytes(new Tagging(wanted.Tags))));
            }
        }

        bool mayExist = MinioRequests.IsOn(call, MinioRequests.ForceCreate) || options.Region == OldestRegion;
        var request = new CreateBucketRequest(call.BucketName, call.Owner, options.Region) { Settings = settings };
        var created = await FormerChecks.CreateBucketAsync(store, request, call.Aborted);
        if (created is { Error: ObjectError.BucketExists, Value: { } existing } && existing.Owner != call.Owner)
        {
            throw new S3Exception(S3Errors.BucketAlreadyExists) { Extras = [new("BucketName", call.BucketName)] };
        }

        // Additional requested settings are not applied to an existing bucket.
        var isThereAsAsked = created.Error == ObjectError.BucketExists && mayExist
            && await HasSettingsAsync(call, created.Value, settings);
        if (!isThereAsAsked)
        {
            created.Require(call);
        }

        call.Http.Response.Headers.Location = $"/{call.BucketName}";
        call.Http.Response.Headers[BucketName.ArnHeader] = BucketName.ToArn(call.BucketName);
        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status200OK);
    }

    /// <summary>The settings for the requested object ownership and ACL.</summary>
    private async Task<List<KeyValuePair<string, ReadOnlyMemory<byte>>>> ReadAccessAsync(
        S3Call call, AccessTarget target)
    {
        var (settings, controls) = (DefaultSettings(options), options.DefaultOwnership);
        if (call.Header(OwnershipControls.HeaderName) is { } header)
        {
            controls = OwnershipControls.ParseHeader(header);
            settings = [new(BucketSettingNames.Ownership, BucketDocument.ToBytes(controls))];
        }

        if (settings.Count > 0)
        {
            var ownership = Enum.Parse<ObjectOwnership>(controls.ObjectOwnership);
            var block = await accounts.ReadAsync(call.Owner, call.Aborted) ?? default;
            target = target with { Access = new BucketAccess(Policy: null, ownership, Acl: null, block) };
        }

        if (RequestedAcls.FromHeaders(call, target, call.Owner) is { } acl
            && call.Owners.Acls.Write(acl, call.Owner) is { } value)
        {
            settings.Add(new(BucketSettingNames.Acl, value));
        }

        return settings;
    }

    /// <summary>Whether a repeated request asks for nothing but the ACL that the bucket already has.</summary>
    private async Task<bool> HasSettingsAsync(
        S3Call call, BucketRecord? existing, List<KeyValuePair<string, ReadOnlyMemory<byte>>> settings)
    {
        bool isOwnershipAsked = call.Header(OwnershipControls.HeaderName) is not null;
        return settings.FindAll(setting => isOwnershipAsked || setting.Key != BucketSettingNames.Ownership) switch
        {
            [] => true,
            [{ Key: BucketSettingNames.Acl } acl] when existing is not null =>
                await store.FindBucketSettingAsync(existing, acl.Key, call.Aborted) is { } stored
                && stored.Span.SequenceEqual(acl.Value.Span),
            _ => false,
        };
    }

    private void CheckLocation(string? location)
    {
        if (location is null || location == options.Region || (location == OldEurope && options.Region == Ireland)
            || options.Signatures.AcceptsAnyRegion)
        {
            return;
        }

        var isRegion = location == OldEurope
            || (location.Contains('-', StringComparison.Ordinal)
                && location.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-'));
        throw isRegion
            ? new S3Exception(
                S3Errors.IllegalLocationConstraintException,
                $"The {location} location constraint is incompatible for the region specific endpoint this request was "
                + "sent to.")
            : new S3Exception(S3Errors.InvalidLocationConstraint)
            {
                Extras = [new("LocationConstraint", location)],
            };
    }
}
