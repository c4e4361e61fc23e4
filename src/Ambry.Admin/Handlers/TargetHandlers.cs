using Ambry.Admin.Api;
using Ambry.Feed;
using Ambry.Feed.Replication;
using Ambry.Feed.Targets;
using Ambry.Gateway.Events;
using Ambry.Metadata.Feed;
using Ambry.Objects;
using Ambry.S3.Names;

namespace Ambry.Admin.Handlers;

internal static class TargetHandlers
{
    public static readonly AdminHandler List = AdminHandler.Of<NoRequest, TargetList>(
        TargetApi.List, async (call, _) => await TargetReports.ListAsync(FeedHandlers.HostOf(call), call.Token));

    public static readonly AdminHandler Put = AdminHandler.Of<PutTargetRequest, TextLine>(
        TargetApi.Put,
        async (call, request) =>
        {
            TargetHost host = FeedHandlers.HostOf(call);
            var (services, settings) = (host.Services, new TargetSettings(request.Settings));
            TargetDefinition target = await CheckAsync(services, request, settings, call.Token);
            TargetDefinition? former = await services.Catalog.FindAsync(target.Name, call.Token);
            if (former is not null && (former.Variables is not null || former.Type != target.Type))
            {
                return AdminError.Conflict(former.Variables is null
                    ? $"the target has the type {former.Type}; remove it first"
                    : "variables define this target; change them instead");
            }

            call.Note = target.Type;
            await host.DefineAsync(target, settings, former, call.Token);
            string[] arns = TargetReports.ArnsOf(services, target with { Minio = former?.Minio });
            return new TextLine(target.Type == KnownTarget.PurgeType
                ? "the target is defined; changes in its buckets are purged from now on"
                : $"the target is defined; name it as {string.Join(" or ", arns)}");
        });

    public static readonly AdminHandler Remove = AdminHandler.Of<TargetRequest, TextLine>(
        TargetApi.Remove,
        async (call, request) =>
        {
            FeedServices services = FeedHandlers.HostOf(call).Services;
            TargetList all = await TargetReports.ListAsync(FeedHandlers.HostOf(call), call.Token);
            if (all.Targets.FirstOrDefault(line => line.Name == request.Name) is not { } target)
            {
                return AdminError.NotFound("there is no such target");
            }

            if (target.Origin == TargetReports.OfVariables)
            {
                return AdminError.Conflict("variables define this target; start the server without them first");
            }

            // That gateway would begin anew, and send all kept events again.
            if (target.Type is null && services.IsShared && await services.IsClaimedAsync(request.Name, call.Token))
            {
                return AdminError.Conflict("the variables of another gateway define this target");
            }

            await services.RemoveTargetAsync(request.Name, call.Token);
            call.Note = $"backlog {target.Backlog}";
            return new TextLine(TargetReports.DescribeRemoval(target));
        });

    public static readonly AdminHandler Test = AdminHandler.Of<TestTargetRequest, TextLine>(
        TargetApi.Test,
        async (call, request) =>
        {
            TargetDefinition target = await RequireAsync(call, request.Name);
            if (request.Bucket is { } bucket && !BucketName.IsValid(bucket))
            {
                return AdminError.Invalid("the bucket's name is invalid");
            }

            var (passed, text) =
                await new TargetTest(FeedHandlers.HostOf(call).Services, target).RunAsync(request.Bucket, call.Token);
            return passed ? new TextLine(text!) : AdminError.Conflict($"the target fails: {text}");
        });

    public static readonly AdminHandler Replay = AdminHandler.Of<ReplayRequest, TextLine>(
        TargetApi.Replay,
        async (call, request) =>
        {
            if ((await RequireAsync(call, request.Name))
                .Type == KnownTarget.S3Type || (request.Cursor ?? request.Since) is null)
            {
                return AdminError.Invalid("a replay needs a target of events, and a time or a cursor");
            }

            FeedCursor start = await FeedHandlers.FindStartAsync(call, request.Cursor, request.Since);
            call.Note = request.Since is null ? "from a cursor" : "from a time";
            await FeedHandlers.HostOf(call).Feed.Readers.RewindAsync(request.Name, start, call.Token);
            return new TextLine("the target gets the events from there on again, as far as the feed has them");
        });

    public static readonly AdminHandler Resync = AdminHandler.Of<TargetRequest, TextLine>(
        TargetApi.Resync,
        async (call, request) =>
        {
            if ((await RequireAsync(call, request.Name)).Type != KnownTarget.S3Type)
            {
                return AdminError.Invalid("only an S3 target has buckets to scan");
            }

            var buckets = (await call.Process.Store.ListBucketsAsync(call.Token))
                .Where(one => one.HasSetting(BucketSettingNames.Replication)).Select(one => one.Id).ToList();
            await FeedHandlers.HostOf(call).Feed.Readers.ChangeNotesAsync(
                request.Name, (_, reader) => ScanProgress.Restart(reader, buckets, ScanLooks.All), call.Token);
            return new TextLine("the target's buckets are scanned; see 'ambryctl replication status'");
        });

    public static readonly AdminHandler CountVersions = AdminHandler.Of<CountVersionsRequest, ReplicationPage>(
        TargetApi.CountVersions,
        async (call, request) => await call.Process.Store.FindBucketAsync(request.Name, call.Token) is { } bucket
            ? await ReplicationReports.CountAsync(FeedHandlers.HostOf(call), bucket, request.From, call.Token)
            : AdminError.NotFound("there is no such bucket"));

    public static readonly AdminHandler ConfirmRules = AdminHandler.Of<ConfirmRulesRequest, TextLine>(
        TargetApi.ConfirmRules,
        async (call, request) =>
        {
            TargetHost host = FeedHandlers.HostOf(call);
            await host.Feed.CatchUpAsync(call.Token);
            var bucket = await call.RequireBucketAsync(request.Name);
            if (await ReplicatedBucket.FindAsync(host.Services.Metadata, bucket, call.Token) is not { } source)
            {
                return AdminError.NotFound("the bucket has no replication rules");
            }

            const string Advice = "a store that replicates back needs a key whose policy names s3:Replicate*";
            if (request.Force != true && bucket.HasSetting(BucketSettingNames.ReplicaWriters))
            {
                return AdminError.Conflict(
                    $"keys with a mere s3:* have written replicas here, and would be refused: {Advice}. "
                    + "Grant that, and repeat with --force");
            }

            await host.Rules.ConfirmAsync(source, call.Token);
            call.Note = string.Join(", ", source.Rules.All.Select(rule => $"{rule.Target}/{rule.Bucket}").Distinct());
            return new TextLine($"the rules for {call.Note} are confirmed; {Advice}");
        });

    public static async Task<TargetDefinition> RequireAsync(AdminContext call, string name) =>
        await FeedHandlers.HostOf(call).Services.Catalog.FindAsync(name, call.Token)
        ?? throw new AdminException(AdminError.NotFound("there is no such target"));

    public static async Task<TargetDefinition> CheckAsync(
        FeedServices services, PutTargetRequest request, TargetSettings settings, CancellationToken token)
    {
        try
        {
            TargetType type = services.TypeOf(request.Type);
            var target = TargetDefinition.Of(request.Name, type, settings);
            await TargetAddresses.CheckAsync(settings.Check(type), token);
            return target;
        }
        catch (FormatException fault)
        {
            throw new AdminException(AdminError.Invalid(fault.Message));
        }
    }
}
