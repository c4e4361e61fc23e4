using System.Globalization;
using Ambry.Admin.Api;
using Ambry.Configuration;
using Ambry.Gateway;
using Ambry.Identity.Accounts;
using Ambry.Metadata;

namespace Ambry.Admin.Handlers;

internal static class QuotaHandlers
{
    public static readonly AdminHandler GetUsage = AdminHandler.Of(QuotaApi.GetUsage, async (call, _) =>
        await call.Process.Store.Quotas.ReadAsync(call.Token) is { } report
            ? new UsageList([.. report.Buckets.Select(ToListed)], [.. report.Owners.Select(ToListed)])
            : AdminError.Conflict("usage is not counted yet: run `ambryctl usage`, or POST /usage/count"));

    public static readonly AdminHandler CountUsage = AdminHandler.Of(QuotaApi.CountUsage, CountAsync);

    public static readonly AdminHandler SetForBucket = Setting(QuotaApi.SetForBucket, SetForBucketAsync);

    public static readonly AdminHandler RemoveForBucket =
        AdminHandler.Of(QuotaApi.RemoveForBucket, (call, request) => SetForBucketAsync(call, request.Name, default));

    public static readonly AdminHandler SetForAccount = Setting(QuotaApi.SetForAccount, SetForAccountAsync);

    public static readonly AdminHandler RemoveForAccount =
        AdminHandler.Of(QuotaApi.RemoveForAccount, (call, request) => SetForAccountAsync(call, request.Name, default));

    /// <summary>Below the timeout of the operation.</summary>
    private static readonly TimeSpan CountLimit = TimeSpan.FromSeconds(20);

    /// <summary>Returns the id by which operators name the owner of a bucket.</summary>
    public static string AccountOf(string owner) =>
        owner == GatewayOptions.DefaultOwnerId ? UserService.RootName : owner;

    private static ListedUsage ToListed(UsageLine line) => new(
        line.Bucket,
        AccountOf(line.Owner),
        line.Used.Bytes,
        line.Used.Objects,
        new QuotaLimits(line.Quota.Bytes, line.Quota.Objects));

    private static async Task<AdminResult<TextLine>> CountAsync(AdminContext call, NoRequest request)
    {
        using var limit = new CancellationTokenSource(CountLimit, call.Process.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, call.Token);
        try
        {
            await call.Process.Store.Quotas.CountAsync(either.Token);
            return new TextLine("counted");
        }
        catch (OperationCanceledException) when (!call.Token.IsCancellationRequested)
        {
            return new(new TextLine("not finished: repeat the request"), AdminStatus.Accepted);
        }
    }

    private static AdminHandler Setting(
        AdminOperation<SetQuotaRequest, TextLine> operation,
        Func<AdminContext, string, Quota, Task<AdminResult<TextLine>>> set) => AdminHandler.Of(
        operation,
        async (call, request) =>
            TryParse(request) is { } quota ? await set(call, request.Name, quota) : operation.Malformed);

    private static Quota? TryParse(SetQuotaRequest request)
    {
        var quota = new Quota(
            Quantity.TryParseBytes(request.Bytes?.Trim() ?? "", out long bytes) ? bytes : null,
            long.TryParse(request.Objects?.Trim(), NumberStyles.None, null, out long objects) ? objects : null);
        bool isWhole = (quota.Bytes is null, quota.Objects is null) == (request.Bytes is null, request.Objects is null);
        return isWhole && quota != default ? quota : null;
    }

    private static async Task<AdminResult<TextLine>> SetForBucketAsync(AdminContext call, string name, Quota quota)
    {
        ShardedMetadataStore store = call.Process.Store;
        if (await store.FindBucketAsync(name, call.Token) is not { } bucket)
        {
            return AdminError.NotFound($"there is no bucket {name}");
        }

        await store.Quotas.SetAsync(bucket, quota, call.Token);
        return Confirm(call, name, quota);
    }

    private static async Task<AdminResult<TextLine>> SetForAccountAsync(AdminContext call, string name, Quota quota)
    {
        ShardedMetadataStore store = call.Process.Store;
        string id = name == UserService.RootName ? GatewayOptions.DefaultOwnerId : name;

        // The report also has the owners whose quota or buckets have outlived their record.
        bool isKnown = id == GatewayOptions.DefaultOwnerId
            || await store.Settings.FindAsync(UserRecord.Prefix + id, call.Token) is not null
            || (await store.Quotas.ReadAsync(call.Token))?.Owners.Any(line => line.Owner == id) == true;
        if (!isKnown)
        {
            return AdminError.NotFound($"there is no user {id}");
        }

        await store.Quotas.SetAsync(id, quota, call.Token);
        return Confirm(call, name, quota);
    }

    private static TextLine Confirm(AdminContext call, string name, Quota quota)
    {
        call.Note = $"bytes {(quota.Bytes is { } bytes ? Quantity.Format(bytes) : "unlimited")}, "
            + $"objects {quota.Objects?.ToString(CultureInfo.InvariantCulture) ?? "unlimited"}";
        return new TextLine($"{name}: {call.Note}");
    }
}
