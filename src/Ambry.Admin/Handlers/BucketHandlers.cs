using Ambry.Admin.Api;
using Ambry.Identity.Accounts;
using Ambry.Metadata;

namespace Ambry.Admin.Handlers;

internal static class BucketHandlers
{
    public static readonly AdminHandler List = AdminHandler.Of(BucketApi.List, async (call, request) =>
    {
        ShardedMetadataStore store = call.Process.Store;
        ListedBucket[] buckets =
        [
            .. (await store.ListBucketsAsync(call.Token)).Select(ToListed)
                .Where(bucket => request.Account is null || bucket.Account == request.Account),
        ];

        // A misspelt account must not look like one without buckets.
        bool isKnown = buckets.Length > 0 || request.Account is null or UserService.RootName
            || await store.Settings.FindAsync(UserRecord.Prefix + request.Account, call.Token) is not null;
        return isKnown ? new BucketList(buckets) : AdminError.NotFound($"there is no user {request.Account}");
    });

    private static ListedBucket ToListed(BucketRecord bucket) => new(
        bucket.Name,
        QuotaHandlers.AccountOf(bucket.Owner),
        bucket.CreatedAt,
        bucket.Versioning.ToString().ToLowerInvariant());
}
