using System.Globalization;
using System.Text;
using Ambry.Admin.Api;
using Ambry.Admin.Jobs;
using Ambry.Admin.Undo;
using Ambry.Configuration;
using Ambry.Gateway;
using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Objects;
using Ambry.Objects.Undo;

namespace Ambry.Admin.Handlers;

internal static class UndoHandlers
{
    private const string NoGateway = "deleted objects are handled by processes that serve S3: ask a ready gateway";

    public static readonly AdminHandler GetSpace = AdminHandler.Of(UndoApi.GetSpace, async (call, _) =>
        await SpaceReports.AskAsync(call.Process, call.Token) is { } report
            ? report
            : AdminError.Unavailable("this process does not reach every shard of the metadata store"));

    public static readonly AdminHandler Enable = AdminHandler.Of(UndoApi.Enable, async (call, _) =>
    {
        Trash trash = call.Process.Store.Trash;
        if (await trash.RefreshAsync(call.Token) is { Since: not null })
        {
            return new TextLine("undo is on already");
        }

        var (processes, silent) = await call.Process.Monitor.Disks.AskAsync(new(), call.Token);
        if (silent.Count > 0 || processes.Min(one => one.Retention) is not { Ticks: > 0 } retention)
        {
            return AdminError.Conflict(silent.Count > 0
                ? $"these nodes are down or run an earlier release: {string.Join(", ", silent)}"
                : "deletedRetention is 0s, so nothing can be kept");
        }

        return await trash.ConfigureAsync(isOn: true, retention, affordable: null, call.Token) switch
        {
            MetadataError.None => new TextLine($"undo is on, and keeps objects for {Quantity.Format(retention)}"),
            MetadataError.NotUpgraded => AdminError.Conflict("a metadata replica is down or runs an earlier release"),
            var error => AdminError.Unavailable($"the metadata store cannot answer just now ({error}); try again"),
        };
    });

    public static readonly AdminHandler List = AdminHandler.Of(UndoApi.List, async (call, request) =>
    {
        ObjectUndo undo = GatewayOf(call).Undo!;
        List<BucketRecord> all = await FindAllAsync(call, request.Bucket);
        BucketRecord bucket = all[0];
        var range = TrashPage.Continue(new(bucket, ToPrefix(request.Prefix)), request.Marker)
            ?? throw Invalid("the marker is malformed");
        var page = await undo.ListAsync(range, ToTime(call, request.Since), ObjectUndo.PageRowsMax, call.Token);
        var objects = page.Rows.Zip(await undo.ReadStatesAsync(bucket, page.Rows, call.Token), ToListed);
        return new DeletedList([.. objects], page.NextMarker, page.Horizon, bucket.Versioning != VersioningMode.Off)
        {
            EarlierBuckets =
                [.. all.Skip(1).Where(one => one.Owner == bucket.Owner).Select(one => $"{one.Name}@{one.Id.Value}")],
        };
    });

    public static readonly AdminHandler Retain = AdminHandler.Of(UndoApi.Retain, async (call, request) =>
    {
        UndoPolicy policy = await RequirePolicyAsync(call);
        BucketRecord bucket = await call.RequireBucketAsync(request.Bucket);
        if (request.Retention is { } text)
        {
            var value = text == "default" ? (ReadOnlyMemory<byte>?)null
                : Quantity.TryParseDuration(text, out TimeSpan retention) ? UndoPolicy.ToBucketSetting(retention)
                : throw Invalid("the retention has to be a duration such as 1h or 30d, or default");
            var stored = await new BucketOperations(call.Process.Store, call.Process.Time)
                .SetBucketSettingAsync(bucket.Ref, UndoPolicy.BucketSetting, value, call.Token);
            bucket = stored.Value ?? throw new AdminException(BucketCalls.ToError(bucket.Name, stored.Error));
        }

        return new TextLine($"{bucket.Name} keeps deleted objects for {Quantity.Format(policy.RetentionOf(bucket))}");
    });

    public static readonly AdminHandler ListBuckets = AdminHandler.Of(UndoApi.ListBuckets, async (call, _) =>
    {
        var (tallies, isComplete) = await TrashSweep.ReadAsync(call.Process.Store, call.Token);
        var live = (await call.Process.Store.ListBucketsAsync(call.Token)).ToLookup(one => (one.Name, one.Owner));
        var byBucket = tallies.ToLookup(one => one.Bucket);
        var lines = (await call.Process.Store.Trash.ListBucketsAsync(call.Token)).Select(one => new DeletedBucketLine(
            one.Record.Name,
            one.Record.Id.Value,
            QuotaHandlers.AccountOf(one.Record.Owner),
            one.Removal.At,
            one.Removal.By,
            byBucket[one.Record.Id].Sum(shard => shard.Tally.Rows),
            SpaceReports.KeptBytesOf(byBucket[one.Record.Id]))
        {
            RecreatedAt = live[(one.Record.Name, one.Record.Owner)].FirstOrDefault()?.CreatedAt,
        });
        return isComplete
            ? new DeletedBucketList([.. lines.OrderByDescending(line => line.DeletedAt)])
            : AdminError.Unavailable("a shard of the metadata store does not answer");
    });

    public static readonly AdminHandler Erase = AdminHandler.Of(UndoApi.Erase, async (call, request) =>
    {
        if (request.All ? (request.Bucket ?? request.Prefix ?? request.Id) is not null : request.Bucket is null)
        {
            return AdminError.Invalid("name either a bucket or all");
        }

        ShardedMetadataStore store = call.Process.Store;
        ulong? id = ToId(request.Id, request.Prefix);
        await RequirePolicyAsync(call);
        List<BucketRecord> buckets = request.Bucket is { } name
            ? await FindAllAsync(call, name)
            : [.. await store.ListBucketsAsync(call.Token), .. await ListDeletedAsync(call)];

        // Another account may have had the name before.
        buckets = buckets.FindAll(bucket => request.All || bucket.Owner == buckets[0].Owner);
        var ranges = buckets.ConvertAll(bucket => new TrashRange(bucket, ToPrefix(request.Prefix), id is not null));
        var job = new EraseJob(call.Process, GatewayOf(call).Undo!, ranges, id, request);
        return await JobHandlers.StartAsync(call, new JobPlan(EraseJob.Kind, job.RunAsync));
    });

    internal static S3Gateway GatewayOf(AdminContext call) => call.Process.OfGateway(node => node.S3, NoGateway);

    internal static AdminException Invalid(string message) => new(AdminError.Invalid(message));

    internal static async Task<UndoPolicy> RequirePolicyAsync(AdminContext call) =>
        await call.Process.Store.Trash.RefreshAsync(call.Token) ?? throw new AdminException(
            AdminError.Conflict("undo is off in this store; 'ambryctl undo enable' turns it on for later deletions"));

    internal static async Task<IEnumerable<BucketRecord>> ListDeletedAsync(AdminContext call) =>
        (await call.Process.Store.Trash.ListBucketsAsync(call.Token)).Select(one => one.Record).Reverse();

    /// <summary>Returns the buckets of a name, newest first, or the deleted one that NAME@ID names.</summary>
    internal static async Task<List<BucketRecord>> FindAllAsync(AdminContext call, string name)
    {
        await RequirePolicyAsync(call);
        List<BucketRecord> found = await call.Process.Store.FindBucketAsync(name, call.Token) is { } live ? [live] : [];
        found.AddRange(
            (await ListDeletedAsync(call)).Where(one => name == one.Name || name == $"{one.Name}@{one.Id.Value}"));
        return found.Count > 0
            ? found
            : throw new AdminException(AdminError.NotFound("there is no such bucket, and undo keeps none"));
    }

    internal static byte[] ToPrefix(string? text) =>
        Encoding.UTF8.GetBytes(text ?? "") is { Length: <= ObjectKey.MaxBytes } bytes
            ? bytes
            : throw Invalid("a key has up to 1,024 bytes");

    internal static ulong? ToId(string? text, string? key) => text is null
        ? null
        : (key is null or "" ? null : TrashPage.ParseId(text)) ?? throw Invalid("give a listed id with its whole key");

    /// <summary>A duration counts from this process's clock, which is closer to the rows' than a client's.</summary>
    internal static DateTimeOffset? ToTime(AdminContext call, string? text) =>
        text is null ? null
        : Quantity.TryParseDuration(text, out TimeSpan ago) ? call.Process.Time.GetUtcNow() - ago
        : text is [_, _, _, _, '-', ..]
            && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at)
            ? at
            : throw Invalid("a time has to be a duration before now (30s, 90m, 2h, 7d), or like 2027-01-31T12:00:00Z");

    private static DeletedObject ToListed(TrashRow row, KeyContent state) => new(
        $"{row.Key}",
        TrashPage.FormatId(row.Id),
        row.Version.SizeBytes,
        row.Removal.At,
        row.Removal.By,
        row.IsReplaced,
        state.ToString().ToLowerInvariant());
}
