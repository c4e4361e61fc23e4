using System.Text.Json;
using Ambry.Identity.Iam;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Admin.Minio;

/// <summary>The call by which a user learns its own name, its policies, and the buckets that it may use.</summary>
internal static class MinioAccount
{
    public static readonly MinioOperation Operation = new("GET accountinfo", "GetUser", DescribeAsync);

    private static async Task<object?> DescribeAsync(MinioCall call)
    {
        call.Authorize(isOwn: true);
        IamAccount account = await call.ReadAccountAsync();
        var usage = (await MinioUsage.ListAsync(call, call.Token)).ToDictionary(one => one.Bucket);
        List<object> buckets = [];
        foreach (BucketRecord bucket in await call.Process.Store.ListBucketsAsync(call.Token))
        {
            // Another account's public bucket is not this user's to discover.
            bool isOwn = bucket.Owner == account.Owner.Id || call.CallerUserId is null;
            bool read = isOwn && await MayAsync(call, "s3:ListBucket", bucket.Name);
            bool write = isOwn && await MayAsync(call, "s3:PutObject", $"{bucket.Name}/*");
            if (read || write)
            {
                buckets.Add(Describe(bucket, read ? usage.GetValueOrDefault(bucket.Name) : null, new { read, write }));
            }
        }

        return new
        {
            AccountName = MinioServiceAccounts.NameOf(call, account, call.CallerUserId),
            Policy = JsonElement.Parse(MinioServiceAccounts.PolicyOf(account, call.CallerUserId)),
            Buckets = buckets,
        };
    }

    private static Task<bool> MayAsync(MinioCall call, string action, string resource) =>
        call.Gateway.Explainer.IsAllowedAsync(call.Caller, action, resource, call.Keys, call.Token);

    private static object Describe(BucketRecord bucket, MinioUsage? usage, object access) => new
    {
        name = bucket.Name,
        size = usage?.Bytes ?? 0,
        objects = usage?.Objects ?? 0,
        created = bucket.CreatedAt.UtcDateTime,
        access,
        details = new
        {
            versioning = bucket.Versioning == VersioningMode.Enabled,
            versioningSuspended = bucket.Versioning == VersioningMode.Suspended,
            locking = BucketLock.Of(bucket) is not null,
            replication = bucket.HasSetting(BucketSettingNames.Replication),
        },
    };
}
