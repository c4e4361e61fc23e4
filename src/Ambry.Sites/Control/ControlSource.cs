using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Sites.Group;
using Ambry.Sites.Pulling;
using Ambry.Sites.Serving;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Control;

/// <summary>
/// Answers a peer's poll for buckets and shared settings. It reads until the journal shows no further change, so an
/// account's head never arrives without its entities. Thread safe.
/// </summary>
internal sealed class ControlSource(SiteServices services, Membership membership)
{
    private const int RoundsMax = 64;

    private static readonly TimeSpan PollLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(50);

    private ControlRouting Control => services.Metadata.Control;

    public async ValueTask<ControlPage> AnswerAsync(SiteMember caller, ControlRequest request, CancellationToken token)
    {
        if (request.Group is { } theirs)
        {
            await membership.ChangeAsync(group => group.Merge(theirs), token);
        }

        var page = await ReadAsync(caller, request, token);
        var progress = await PeerProgress.FindAsync(services, caller, token);
        var trouble = await services.FindAsync(PeerTrouble.SettingOf(caller), SiteJson.Default.PeerTrouble, token);
        var backlog = await new PeerReaders(services).MeasureAsync(caller, token);
        return page with
        {
            IsAhead = services.Time.GetUtcNow() - backlog.Oldest > SiteOptions.LagMax,
            Uncopied = (progress?.FailedCount + progress?.SkippedCount ?? 0) + (trouble?.Notes.Count ?? 0),
            FirstCopy = (await FirstCopy.FindAsync(services, caller.Number, token))?.Amount,
        };
    }

    /// <param name="caller">Null if the page stays at this site.</param>
    public async ValueTask<ControlPage> ReadAsync(SiteMember? caller, ControlRequest request, CancellationToken token)
    {
        for (long started = services.Time.GetTimestamp();
            request.Since == Control.KnownPosition && services.Time.GetElapsedTime(started) < PollLimit;)
        {
            await services.DelayAsync(services.Options.WaitsForRecords ? PollPause : 10 * PollPause, token);
        }

        var journal = await Control.ReadJournalAsync(request.Since ?? ulong.MaxValue, token);
        bool isWhole = !journal.IsComplete;
        Dictionary<string, BucketEntry> buckets = [];
        Dictionary<string, SettingEntry> settings = [];
        if (isWhole)
        {
            journal = journal with { Buckets = await Control.ListBucketNamesAsync(token) };
            await ListAsync(request, settings, token);
        }

        for (int round = 0; round < RoundsMax; round++)
        {
            await ReadChangedAsync(caller, request, journal, buckets, settings, token);
            journal = await Control.ReadJournalAsync(journal.Position, token);
            if (journal is { IsComplete: true, Buckets: [] } && !journal.Settings.Any(name => IsWanted(request, name)))
            {
                var view = await membership.RequireAsync(token);
                bool isRestoring = view.State.RestoredFrom is not null;
                return new ControlPage(
                    view.Group,
                    journal.Position,
                    isWhole,
                    view.IsDeciding,
                    isRestoring,
                    [.. buckets.Values],
                    [.. settings.Values]);
            }

            if (!journal.IsComplete)
            {
                round = RoundsMax;
            }
        }

        throw new IOException("its buckets and users change faster than they can be read");
    }

    private static bool IsWanted(ControlRequest request, string name) => request.OfAll
        ? SharedNames.RankOf(name) >= 0
        : name.StartsWith(SharedNames.MasterKeyPrefix, StringComparison.Ordinal);

    private async ValueTask ListAsync(
        ControlRequest request, Dictionary<string, SettingEntry> settings, CancellationToken token)
    {
        foreach (string prefix in SharedNames.Prefixes.Where(one => IsWanted(request, one)))
        {
            foreach (var setting in await Control.ListAsync(prefix, token))
            {
                settings[setting.Name] = await ExportAsync(setting.Name, setting, token);
            }
        }
    }

    private async ValueTask ReadChangedAsync(
        SiteMember? caller,
        ControlRequest request,
        ControlJournal journal,
        Dictionary<string, BucketEntry> buckets,
        Dictionary<string, SettingEntry> settings,
        CancellationToken token)
    {
        foreach (string name in journal.Buckets)
        {
            var bucket = await UnsentBuckets.ReadForAsync(services, caller, name, token);
            buckets[name] = new BucketEntry(name, bucket is null ? null : BucketState.Of(bucket));
        }

        foreach (string name in journal.Settings.Where(one => IsWanted(request, one)))
        {
            settings[name] = await ExportAsync(name, await Control.FindAsync(name, token), token);
        }
    }

    private async ValueTask<SettingEntry> ExportAsync(string name, Setting? stored, CancellationToken token) =>
        new(name, stored is null ? null : await services.Secrets.ExportAsync(name, stored.Value, token));
}
