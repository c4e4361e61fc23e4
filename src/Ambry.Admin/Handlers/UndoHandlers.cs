using System.Globalization;
using System.Text;
using Ambry.Admin.Api;
using Ambry.Admin.Jobs;
using Ambry.Admin.Undo;
using Ambry.Configuration;
using Ambry.Gateway;
using Ambry.Identity.Accounts;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Metadata.Undo;
using Ambry.Objects;
using Ambry.Objects.Undo;

namespace Ambry.Admin.Handlers;

internal static class UndoHandlers
{
    private const string NoGateway = "deleted objects are handled by processes that serve S3: ask a ready gateway";

    /// <summary>These would delete the restored objects, or name targets that may be gone.</summary>
    private static readonly string[] Rules =
        [BucketSettingNames.Lifecycle, BucketSettingNames.Replication, BucketSettings.Notification];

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
        BucketRecord bucket = (await FindAllAsync(call, request.Bucket))[0];
        var range = TrashPage.Continue(new(bucket, ToPrefix(request.Prefix)), request.Marker)
            ?? throw Invalid("the marker is malformed");
        var page = await undo.ListAsync(range, ToTime(call, request.Since), ObjectUndo.PageRowsMax, call.Token);
        var objects = page.Rows.Zip(await undo.ReadStatesAsync(bucket, page.Rows, call.Token), ToListed);
        return new DeletedList([.. objects], page.NextMarker, page.Horizon, bucket.Versioning != VersioningMode.Off);
    });

    public static readonly AdminHandler Restore = AdminHandler.Of(UndoApi.Restore, async (call, request) =>
    {
        BucketRecord source = (await FindAllAsync(call, request.Bucket))[0];
        string[] to = (request.To ?? source.Name).Split('/', 2);
        BucketRecord target = await call.Process.Store.FindBucketAsync(to[0], call.Token)
            ?? throw new AdminException(AdminError.NotFound(to[0] == source.Name
                ? $"the bucket is deleted; run 'ambryctl undo restore-bucket {request.Bucket}'"
                : $"there is no bucket '{to[0]}'"));
        if (request.To is null && target.Id != source.Id)
        {
            return AdminError.Conflict("another bucket has that name now; name the target with --to");
        }

        var order = OrderOf(call, source, request) with { Target = target.Id.Value };
        if (to is [_, var prefix])
        {
            bool isIntoFolder = order.Id is not null && (prefix is "" || prefix.EndsWith('/'));
            order = order with { TargetPrefix = isIntoFolder ? prefix + order.Prefix.Split('/')[^1] : prefix };
        }

        RestorePlan plan = order.ToPlan(source, target);
        await CheckAsync(call, plan);
        if (plan is { IsInPlace: true, Id: null } && source.Versioning != VersioningMode.Off
            && !source.HasSetting(BucketSettingNames.Fallback))
        {
            var retention = call.Process.Store.Trash.Policy!.RetentionOf(source);
            order = order with { MarkersSince = order.Since ?? order.StartedAt - retention };
        }

        return await StartAsync(call, order);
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
        var byBucket = tallies.ToLookup(one => one.Bucket);
        var lines = (await call.Process.Store.Trash.ListBucketsAsync(call.Token)).Select(one => new DeletedBucketLine(
            one.Record.Name,
            one.Record.Id.Value,
            QuotaHandlers.AccountOf(one.Record.Owner),
            one.Removal.At,
            one.Removal.By,
            byBucket[one.Record.Id].Sum(shard => shard.Tally.Rows),
            SpaceReports.KeptBytesOf(byBucket[one.Record.Id])));
        return isComplete
            ? new DeletedBucketList([.. lines.OrderByDescending(line => line.DeletedAt)])
            : AdminError.Unavailable("a shard of the metadata store does not answer");
    });

    public static readonly AdminHandler RestoreBucket = AdminHandler.Of(UndoApi.RestoreBucket, async (call, request) =>
    {
        ShardedMetadataStore store = call.Process.Store;
        List<BucketRecord> all = await FindAllAsync(call, request.Bucket);
        BucketRecord? live = await store.FindBucketAsync(all[0].Name, call.Token);
        if (all.Find(one => one.Id != live?.Id) is not { } found
            || await store.Trash.FindDeletedAsync(found.Id, call.Token) is not var (source, removal))
        {
            return AdminError.Conflict("the bucket is not deleted; 'ambryctl undo restore' restores its objects");
        }

        string instead = $"ambryctl undo restore {source.Name}@{source.Id.Value} --to";
        if (live?.Owner == source.Owner)
        {
            return AdminError.Conflict(
                $"the name is taken: the bucket was restored or created again at {live.CreatedAt:u}. 'ambryctl jobs' "
                + $"lists the restores, and '{instead} {source.Name}' adds the deleted objects that it lacks");
        }

        if (live is not null || !await HasOwnerAsync(call, source.Owner, removal.At))
        {
            string cause = live is null ? "its account was removed" : "the name is taken by another account";
            return AdminError.Conflict($"{cause}; '{instead} BUCKET' restores the objects");
        }

        string off = string.Join(", ", Rules.Where(source.HasSetting));
        var order = OrderOf(
            call, source, new(source.Name, Since: request.Since, At: request.At, DryRun: request.DryRun));
        await CheckAsync(call, order.ToPlan(source, target: null));
        return await StartAsync(call, order with
        {
            Target = request.DryRun ? null : (await CreateAgainAsync(call, source)).Id.Value,
            IsOfBucket = true,
            Note = $"{source.Name} {(request.DryRun ? "would be" : "is")} back"
                + (off is "" ? "" : $", without its rules for {off}")
                + (source.Versioning == VersioningMode.Off ? "" : ", with each key's newest version and no markers"),
        });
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

    private static S3Gateway GatewayOf(AdminContext call) => call.Process.OfGateway(node => node.S3, NoGateway);

    private static AdminException Invalid(string message) => new(AdminError.Invalid(message));

    private static async Task<UndoPolicy> RequirePolicyAsync(AdminContext call) =>
        await call.Process.Store.Trash.RefreshAsync(call.Token) ?? throw new AdminException(
            AdminError.Conflict("undo is off in this store; 'ambryctl undo enable' turns it on for later deletions"));

    private static async Task<IEnumerable<BucketRecord>> ListDeletedAsync(AdminContext call) =>
        (await call.Process.Store.Trash.ListBucketsAsync(call.Token)).Select(one => one.Record).Reverse();

    /// <summary>Returns the buckets of a name, newest first, or the deleted one that NAME@ID names.</summary>
    private static async Task<List<BucketRecord>> FindAllAsync(AdminContext call, string name)
    {
        await RequirePolicyAsync(call);
        List<BucketRecord> found = await call.Process.Store.FindBucketAsync(name, call.Token) is { } live ? [live] : [];
        found.AddRange(
            (await ListDeletedAsync(call)).Where(one => name == one.Name || name == $"{one.Name}@{one.Id.Value}"));
        return found.Count > 0
            ? found
            : throw new AdminException(AdminError.NotFound("there is no such bucket, and undo keeps none"));
    }

    private static byte[] ToPrefix(string? text) =>
        Encoding.UTF8.GetBytes(text ?? "") is { Length: <= ObjectKey.MaxBytes } bytes
            ? bytes
            : throw Invalid("a key has up to 1,024 bytes");

    private static ulong? ToId(string? text, string? key) => text is null
        ? null
        : (key is null or "" ? null : TrashPage.ParseId(text)) ?? throw Invalid("give a listed id with its whole key");

    /// <summary>A duration counts from this process's clock, which is closer to the rows' than a client's.</summary>
    private static DateTimeOffset? ToTime(AdminContext call, string? text) =>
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

    private static RestoreOrder OrderOf(AdminContext call, BucketRecord source, RestoreDeletedRequest request)
    {
        var (since, at) = (ToTime(call, request.Since), ToTime(call, request.At));
        string prefix = Encoding.UTF8.GetString(ToPrefix(request.Prefix));
        return new(source.Id.Value, prefix, call.Process.Time.GetUtcNow(), call.Caller.Name)
        {
            Id = ToId(request.Id, prefix),
            Since = since,
            At = at,
            DeletesNewer = request.DeleteNewer,
            IsDryRun = request.DryRun,
        };
    }

    private static async Task CheckAsync(AdminContext call, RestorePlan plan)
    {
        var rules = GatewayOf(call).Restores;
        var horizon = await call.Process.Store.Trash.FindHorizonAsync(plan.Source.Bucket, call.Token);
        var erased = await call.Process.Store.Trash.FindErasedAsync(plan.Source.Bucket, call.Token);
        string? refusal = plan.FindFault() is { } fault ? throw Invalid(fault)
            : plan.At < horizon ? $"undo reaches back only to {horizon.AddSeconds(1):u}"
            : plan.At < plan.Source.Bucket.CreatedAt ? "the bucket did not exist then; see 'ambryctl undo buckets'"
            : plan.DeletesNewer && plan.At < erased
                ? $"objects from before {erased:u} were erased, so their keys would look new; omit --delete-newer"
            : plan.Target is { } target ? await rules.CheckBucketAsync(target, call.Token)
            : null;
        if (refusal is not null)
        {
            throw new AdminException(AdminError.Conflict(refusal));
        }
    }

    private static Task<AdminResult<JobReport>> StartAsync(AdminContext call, RestoreOrder order) =>
        JobHandlers.StartAsync(
            call, new RestoreJob(call.Process.Store, GatewayOf(call), call.Process.Time).Plan(order));

    /// <summary>An account that was created after the deletion only has the same name.</summary>
    private static async Task<bool> HasOwnerAsync(AdminContext call, string owner, DateTimeOffset deletedAt) =>
        owner == GatewayOptions.DefaultOwnerId
        || (await call.Process.Store.Settings.FindAsync(UserRecord.Prefix + owner, call.Token) is { } stored
            && UserRecord.TryParse(stored.Name, stored.Value)?.CreatedAt <= deletedAt);

    private static async Task<BucketRecord> CreateAgainAsync(AdminContext call, BucketRecord source)
    {
        var buckets = new BucketOperations(call.Process.Store, call.Process.Time);
        var shared = source.Settings.Where(setting => SharedNames.IsOfBucket(setting.Key)
            && !Rules.Contains(setting.Key)
            && !setting.Key.StartsWith(BucketSettingNames.ReplicatedAtPrefix, StringComparison.Ordinal));
        var created = await buckets.CreateBucketAsync(
            new(source.Name, source.Owner, source.Region) { Settings = [.. shared] }, call.Token);
        if (created.Error == ObjectError.None && source.Settings.TryGetValue(BucketSettingNames.Tier, out var tier))
        {
            created = await buckets.SetBucketSettingAsync(
                created.Value!.Ref, BucketSettingNames.Tier, tier, call.Token);
        }

        return created.Error == ObjectError.None
            ? created.Value!
            : throw new AdminException(AdminError.Conflict($"the bucket cannot be created: {created.Error}"));
    }
}
