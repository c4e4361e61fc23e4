using System.Text;
using Ambry.Admin.Api;
using Ambry.Admin.Undo;
using Ambry.Gateway;
using Ambry.Gateway.Undo;
using Ambry.Identity.Accounts;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Undo;
using static Ambry.Admin.Handlers.UndoHandlers;

namespace Ambry.Admin.Handlers;

/// <summary>Checks and starts the restores of deleted objects and buckets.</summary>
internal static class RestoreHandlers
{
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
        if (plan is { IsInPlace: true, Id: null, MarkersSince: null } && source.Versioning != VersioningMode.Off)
        {
            var retention = call.Process.Store.Trash.Policy!.RetentionOf(source);
            order = order with { MarkersSince = order.StartedAt - retention };
        }

        return await StartAsync(call, order);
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

        var order = OrderOf(
            call,
            source,
            new(source.Name, Since: request.Since, At: request.At, DryRun: request.DryRun) { Acls = request.Acls });
        await CheckAsync(call, order.ToPlan(source, target: null));
        return await StartAsync(call, order with
        {
            Target = request.DryRun ? null : (await CreateAgainAsync(call, source)).Id.Value,
            IsOfBucket = true,
            Note = $"{source.Name} {(request.DryRun ? "would be" : "is")} back",
        });
    });

    private static RestoreOrder OrderOf(AdminContext call, BucketRecord source, RestoreDeletedRequest request)
    {
        var (since, at) = (ToTime(call, request.Since), ToTime(call, request.At));
        string prefix = Encoding.UTF8.GetString(ToPrefix(request.Prefix));
        return new(source.Id.Value, prefix, call.Process.Time.GetUtcNow(), call.Caller.Name)
        {
            Id = ToId(request.Id, prefix),
            Since = since,
            Until = ToTime(call, request.Until),
            DeletedBy = PeopleHandlers.FindForRecords(call, request.By)?.Principal.LogName ?? request.By,
            At = at,
            MarkersSince = source.Versioning == VersioningMode.Off ? null : since ?? at,
            DeletesNewer = request.DeleteNewer,
            RestoresAcls = request.Acls == true,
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
        var created = await buckets.CreateBucketAsync(
            new(source.Name, source.Owner, source.Region) { Settings = [.. RestoredSettings.AtCreation(source)] },
            call.Token);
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
