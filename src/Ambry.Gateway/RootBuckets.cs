using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Operations;
using Ambry.Objects;

namespace Ambry.Gateway;

/// <summary>Creates buckets for the root account without a request. Thread safe.</summary>
public sealed class RootBuckets(IObjectStore store, GatewayOptions options, TimeProvider time)
{
    /// <summary>Creates a bucket and its policy atomically. An existing bucket stays as it is.</summary>
    /// <param name="name">A valid bucket name.</param>
    /// <param name="policy">A policy that names no account or user; null for none.</param>
    /// <returns>Why the bucket was not created; null when it exists now.</returns>
    public async Task<string?> EnsureAsync(string name, string? policy, CancellationToken token)
    {
        if ((await store.FindBucketAsync(name, token)).Error == ObjectError.None)
        {
            return null;
        }

        var request = new CreateBucketRequest(name, options.OwnerId, options.Region)
        {
            Settings = CreateBucketHandler.DefaultSettings(options),
        };
        if (policy is not null)
        {
            if (!Policy.TryParseForBucket(policy, name, out var parsed, out var fault))
            {
                return fault;
            }

            if (await FindObstacleAsync(parsed, token) is { } obstacle)
            {
                return obstacle;
            }

            request = request with
            {
                Settings = [.. request.Settings, new(BucketSettingNames.Policy, PolicyCodec.Write(parsed, []))],
            };
        }

        var error = (await store.CreateBucketAsync(request, token)).Error;
        return error is ObjectError.None or ObjectError.BucketExists ? null : error.ToString();
    }

    /// <summary>Applies the rules of PutBucketPolicy.</summary>
    private async Task<string?> FindObstacleAsync(Policy policy, CancellationToken token)
    {
        var block = await new AccountBlocks(store, time).ReadAsync(options.OwnerId, token) ?? default;
        if (policy.IsPublic && block.HasFlag(PublicAccessBlock.BlockPublicPolicy))
        {
            return "the account's public access block forbids public policies";
        }

        var error = await store.RequireUpgradeAsync(token);
        return error == ObjectError.None ? null : error.ToString();
    }
}
