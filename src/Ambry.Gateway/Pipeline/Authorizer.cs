using Ambry.Access;
using Ambry.Gateway.Operations;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// Checks the permissions that the operation's row lists, and resolves the buckets they apply to. Bucket records come
/// from the cache; only a miss causes a look-up.
/// </summary>
internal sealed class Authorizer(IObjectStore store, RefusedProofs refusals)
{
    private const string ExpectedOwner = "x-amz-expected-bucket-owner";
    private const string ExpectedSourceOwner = "x-amz-source-expected-bucket-owner";
    private const int AccountIdLength = 12;

    /// <summary>Authorizes the request and records the authorized buckets and objects in the call.</summary>
    /// <exception cref="S3Exception">AccessDenied or NoSuchBucket, also for a copy source.</exception>
    public async ValueTask CheckAsync(S3Call call)
    {
        if (call.Operation.Level == S3Level.Service || call.Operation.Kind == S3OperationKind.CreateBucket)
        {
            Require(call, new Resource(call.Target.Bucket, Key: default), owner: null, call.VersionId, ofSource: false);
            return;
        }

        var found = await store.FindBucketAsync(call.BucketName, call.Aborted);
        var resource = new Resource(call.BucketName, call.Target.Key);
        var (bucket, grant) = Require(call, found, resource, call.VersionId, ofSource: false);
        CheckExpected(call, bucket, ExpectedOwner);
        call.Approved = bucket;
        if (call.Target.IsObject)
        {
            call.Path = ObjectPath.Of(grant, bucket);
        }

        if (HasSource(call))
        {
            var source = CopySource.Parse(call.Header(CopySource.HeaderName) ?? string.Empty);
            found = source.Bucket == bucket.Name ? bucket : await store.FindBucketAsync(source.Bucket, call.Aborted);
            resource = new Resource(source.Bucket, source.Key);
            var (from, right) = Require(call, found, resource, source.VersionId, ofSource: true);
            CheckExpected(call, from, ExpectedSourceOwner);
            call.Source = new NamedSource(ObjectPath.Of(right, from), source.VersionId);
        }
    }

    /// <summary>
    /// Repeats the look-up after an authorized bucket has disappeared. A bucket with the same name was created since,
    /// or through a gateway that was ahead of this one, and the request is not authorized for it.
    /// </summary>
    /// <exception cref="S3Exception">ServiceUnavailable, so that SDKs retry and are authorized again.</exception>
    public async ValueTask CheckGoneAsync(S3Call call)
    {
        if (await IsAnewAsync(call, call.Bucket)
            || (HasSource(call) && await IsAnewAsync(call, call.Source.Path.Bucket)))
        {
            throw new S3Exception(S3Errors.ServiceUnavailable);
        }
    }

    private static bool HasSource(S3Call call) => call.Operation.Header == CopySource.HeaderName;

    private async ValueTask<bool> IsAnewAsync(S3Call call, BucketRef approved) =>
        (await store.FindBucketAsync(approved.Name, call.Aborted)).Value is { } present && present.Ref != approved;

    /// <summary>Authorizes first, so that a denied caller does not learn that the bucket is missing.</summary>
    private (BucketRecord Bucket, Grant Grant) Require(
        S3Call call, Outcome<BucketRecord> found, Resource resource, string? versionId, bool ofSource)
    {
        var grant = Require(call, resource, found.Value?.Owner, versionId, ofSource);
        return found.Error == ObjectError.NoSuchBucket
            ? throw new S3Exception(S3Errors.NoSuchBucket) { Extras = [new("BucketName", resource.Bucket!)] }
            : (found.Require(call), grant);
    }

    /// <summary>Requires all permissions and returns the first grant, which is for the resource itself.</summary>
    private Grant Require(S3Call call, Resource resource, string? owner, string? versionId, bool ofSource)
    {
        Grant? first = null;
        var asks = call.Operation.Asks;
        for (var i = 0; i < asks.Count; i++)
        {
            var ask = asks[i];
            if (ask.IsOfSource == ofSource && (ask.When is null || ask.When(call.Request.Headers)))
            {
                var grant = call.Ask(ask.ActionFor(versionId), resource, owner) ?? throw Deny(call);
                first ??= grant;
            }
        }

        return first ?? throw new InvalidOperationException($"{call.Operation.Name} asks for no right.");
    }

    private S3Exception Deny(S3Call call)
    {
        if (call.Authentication.Credential is null)
        {
            refusals.Add(accessKey: null, address: null, S3Errors.AccessDenied);
        }

        return new S3Exception(S3Errors.AccessDenied);
    }

    private static void CheckExpected(S3Call call, BucketRecord bucket, string expectation)
    {
        if (call.Header(expectation) is { } expected && !call.Owners.IsNamed(bucket.Owner, expected))
        {
            var isAccount = expected.Length == AccountIdLength && expected.All(char.IsAsciiDigit);
            throw new S3Exception(isAccount ? S3Errors.AccessDenied : S3Errors.InvalidBucketOwnerAWSAccountID);
        }
    }
}
