using Ambry.Gateway.Inventory;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Lifecycle;
using Ambry.Objects.Passes;
using Ambry.Protocol;
using Ambry.S3.Errors;
using Microsoft.Extensions.Logging;

namespace Ambry.Inventory;

/// <summary>
/// Writes the inventory reports that are due, one at a time. An interrupted report stays due, and continues
/// after its last data file. A lease keeps the other gateways from repeating the work; safety does not depend on
/// it. It shares the day and the choice of the site with lifecycle rules. One <see cref="RunOnceAsync"/> at a time.
/// </summary>
/// <param name="isShared">False if no other process uses the metadata store.</param>
public sealed class InventoryWorker(
    LifecycleServices services, InventoryReports reports, bool isShared, ILogger logger)
{
    /// <summary>The list of more data files would not fit into a setting.</summary>
    private const int KeptFilesMax = 50_000;

    private readonly WorkLease _lease =
        new(services.Metadata.Settings, "mapping/inventory/lease", services.Ids.NextId(), services.Time, isShared);

    // Saves the reads of a store without inventories.
    private bool _mayHaveStates = true;

    public ShardedMetadataStore Metadata => services.Metadata;

    private ISystemSettings Settings => services.Metadata.Settings;

    /// <summary>Why this site writes no report of the bucket now; null if it does.</summary>
    public async ValueTask<string?> FindObstacleAsync(BucketRecord bucket, CancellationToken token) =>
        bucket.HasSetting(BucketSettingNames.Import) || bucket.HasSetting(BucketSettingNames.Fallback)
            ? "reports wait until the bucket's import is complete"
            : await services.MayExpireAsync(token) ? null
            : "only the primary site writes reports, once it has caught up";

    public async Task<List<(InventoryConfiguration Inventory, InventoryState State)>> ListAsync(
        BucketRecord bucket, CancellationToken token)
    {
        var all = new List<(InventoryConfiguration, InventoryState)>();
        foreach (var inventory in await reports.ListAsync(bucket, token))
        {
            all.Add((inventory, await SettingOf(bucket, inventory).ReadAsync(token)));
        }

        return all;
    }

    /// <summary>Makes a report due, also of a disabled inventory.</summary>
    public async Task RequestAsync(BucketRecord bucket, InventoryConfiguration inventory, CancellationToken token) =>
        await SettingOf(bucket, inventory).ChangeAsync(state => state with { Request = services.Ids.NextId() }, token);

    /// <summary>Returns the number of attempts.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        int attempts = 0;
        try
        {
            var buckets = await Metadata.ListBucketsAsync(token);
            var sources = buckets.Where(bucket => InventoryConfiguration.SettingsOf(bucket).Any()).ToList();
            if (sources.Count == 0 && !_mayHaveStates)
            {
                return 0;
            }

            var states = await ReadStatesAsync(sources, token);
            _mayHaveStates = sources.Count > 0;
            foreach (var bucket in sources)
            {
                attempts += await RunBucketAsync(bucket, states, token);
            }
        }
        catch (IOException fault)
        {
            // The metadata store logs its own outages.
            WorkerStatus.Fail(fault.Message);
        }

        return attempts;
    }

    private static string NameOf(BucketRecord bucket, InventoryConfiguration inventory) =>
        InventoryState.NameOf(bucket, InventoryConfiguration.SettingOf(inventory.Id));

    /// <summary>An absent or unreadable setting makes a report due, which is always safe.</summary>
    private PassSetting<InventoryState> SettingOf(BucketRecord bucket, InventoryConfiguration inventory) =>
        new(Settings, NameOf(bucket, inventory), InventoryJson.Default.InventoryState, stored => stored ?? new());

    /// <summary>Also removes the states of deleted inventories.</summary>
    private async Task<Dictionary<string, Setting>> ReadStatesAsync(List<BucketRecord> sources, CancellationToken token)
    {
        var stored = await Settings.ListAsync(InventoryState.Prefix, token);
        var used = sources.SelectMany(
            bucket => InventoryConfiguration.SettingsOf(bucket).Select(name => InventoryState.NameOf(bucket, name)));
        foreach (var unused in stored.ExceptBy(used, setting => setting.Name))
        {
            await Settings.DeleteAsync(unused.Name, unused.Version, token);
        }

        return stored.ToDictionary(setting => setting.Name);
    }

    private async Task<int> RunBucketAsync(
        BucketRecord bucket, Dictionary<string, Setting> states, CancellationToken token)
    {
        int attempts = 0;
        foreach (var inventory in await reports.ListAsync(bucket, token))
        {
            var setting = SettingOf(bucket, inventory);
            var state = setting.Decode(states.GetValueOrDefault(NameOf(bucket, inventory)));
            if (state.IsDue(inventory, services.Time.GetUtcNow(), services.Day)
                && await FindObstacleAsync(bucket, token) is null
                && await new Pass<InventoryState>(_lease, setting).RunAsync(
                    (pass, stop) => AttemptAsync(bucket.Ref, inventory.Id, pass, stop), token) == LeaseOutcome.Done)
            {
                attempts++;
            }
        }

        return attempts;
    }

    /// <summary>Reads everything again, because another gateway may have held the lease meanwhile.</summary>
    private async ValueTask AttemptAsync(
        BucketRef source, string id, Pass<InventoryState> pass, CancellationToken token)
    {
        var (before, now) = (pass.State, services.Time.GetUtcNow());
        if (await Metadata.FindBucketAsync(source.Name, token) is not { } bucket || !source.Means(bucket)
            || (await reports.ListAsync(bucket, token)).Find(one => one.Id == id) is not { } inventory
            || !before.IsDue(inventory, now, services.Day))
        {
            return;
        }

        var after = before with { Digest = inventory.Digest, Failure = null, Unfinished = null };
        try
        {
            after = after with { Report = await WriteAsync(bucket, inventory, pass, now, token) };
        }
        catch (Exception fault) when (!token.IsCancellationRequested)
        {
            // One failing inventory must not hold up the others.
            string message = fault is S3Exception refusal ? $"{refusal.Error.Code}: {fault.Message}" : fault.Message;
            after = after with { Failure = new(services.Time.GetUtcNow(), message) };
            Log.InventoryNotWritten(logger, $"{bucket.Id.Value}", message);
            if (!InventoryReports.IsRefusal(fault))
            {
                WorkerStatus.Fail($"bucket {bucket.Name}: {message}");
            }
        }

        await pass.SaveAsync(
            present => after with { Request = present.Request == before.Request ? null : present.Request });
    }

    private async Task<WrittenReport> WriteAsync(
        BucketRecord bucket,
        InventoryConfiguration inventory,
        Pass<InventoryState> pass,
        DateTimeOffset now,
        CancellationToken token)
    {
        InventoryState state = pass.State;
        var from = state.Unfinished is { Position.Files: not null } begun
            && (begun.Digest, begun.Request) == (inventory.Digest, state.Request)
            && await reports.CanContinueAsync(bucket, inventory, begun.Position, token)
                ? begun.Position
                : ReportPosition.Start(now);
        int kept = from.Files.Count;
        return await reports.WriteAsync(bucket, inventory, from, KeepAsync, token);

        // Each position lists all files, so a long report stores it ever less often.
        async Task KeepAsync(ReportPosition at)
        {
            if (at.Files.Count > kept + (kept / 32) && at.Files.Count <= KeptFilesMax)
            {
                kept = at.Files.Count;
                var unfinished = new UnfinishedReport(inventory.Digest, state.Request, at);
                await pass.SaveAsync(last => last with { Unfinished = unfinished });
            }
        }
    }
}
