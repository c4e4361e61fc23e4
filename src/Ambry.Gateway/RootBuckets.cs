using System.Text;
using Ambry.Access;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Documents;
using Ambry.Gateway.InProcess;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Scanning;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Operations;

namespace Ambry.Gateway;

/// <summary>Creates buckets for the root account without a request. Thread safe.</summary>
public sealed class RootBuckets
{
    private readonly IBucketStore _store;
    private readonly InProcessCalls _calls;
    private readonly PolicyDocument _policies;
    private readonly GatewayOptions _options;

    internal RootBuckets(IBucketStore store, InProcessCalls calls, PolicyDocument policies, GatewayOptions options)
    {
        (_store, _calls, _policies, _options) = (store, calls, policies, options);
    }

    /// <summary>Creates a bucket and its policy atomically. An existing bucket stays as it is.</summary>
    /// <param name="name">A valid bucket name.</param>
    /// <param name="policy">Null for none.</param>
    /// <returns>Why the bucket was not created; null when it exists now.</returns>
    public async Task<string?> EnsureAsync(string name, string? policy, CancellationToken token)
    {
        if ((await _store.FindBucketAsync(name, token)).Error == ObjectError.None)
        {
            return null;
        }

        var root = Requester.Worker(new Principal(PrincipalKind.Account, _options.OwnerId, _options.OwnerDisplayName));
        try
        {
            var error = await _calls.RunAsync(
                root, new(S3OperationKind.CreateBucket, name), call => CreateAsync(call, policy), token);
            return error is ObjectError.None or ObjectError.BucketExists ? null : error.ToString();
        }
        catch (S3Exception refusal)
        {
            // Nothing else denies the root account a new bucket.
            return refusal.Error == S3Errors.AccessDenied
                ? "the account's public access block forbids public policies"
                : refusal.Message.TrimEnd('.');
        }
    }

    private async Task<ObjectError> CreateAsync(InProcessCall call, string? policy)
    {
        var settings = CreateBucketHandler.DefaultSettings(_options);
        if (policy is not null)
        {
            var bucket = AccessTarget.Unowned(new Resource(call.BucketName, Key: default));
            var value = await _policies.AdmitAsync(call, bucket, Encoding.UTF8.GetBytes(policy));
            settings.Add(new(BucketSettingNames.Policy, value));
        }

        var request = new CreateBucketRequest(call.BucketName, call.Owner, _options.Region) { Settings = settings };
        return (await FormerChecks.CreateBucketAsync(_store, request, call.Aborted)).Error;
    }
}
