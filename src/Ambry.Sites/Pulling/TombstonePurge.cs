using Ambry.Metadata.Sites;
using Ambry.Sites.Group;
using Ambry.Sites.Serving;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Pulling;

/// <summary>
/// Purges tombstones that every peer has merged, and has had for the retention. It notes how far all peers are, waits
/// that long, purges, and notes again. An absent peer therefore keeps all later tombstones. One caller at a time.
/// </summary>
internal sealed class TombstonePurge(SiteServices services)
{
    /// <summary>Older than any backup that may still rejoin.</summary>
    private static readonly TimeSpan DeletedBucketLife = TimeSpan.FromDays(30);

    private static readonly TimeSpan SkewMax = SiteStanding.Margin / 2;

    private readonly PeerReaders _readers = new(services);

    // When this process first saw the note, by the wall clock and by its steady clock.
    private (DateTimeOffset NotedAt, DateTimeOffset Wall, long Steady)? _seen;

    public async ValueTask RunOnceAsync(GroupView view, CancellationToken token)
    {
        // A process cannot notice that its clock was wrong from its start, but its peers' clocks show that.
        if (view.Peers.Any(peer => peer.Contact?.Skew?.Duration() > SkewMax))
        {
            await PurgeState.VoidNoteAsync(services, token);
            return;
        }

        if (view.State.RestoredFrom is not null || await FindMergedAsync(view, token) is not { } merged)
        {
            return;
        }

        var now = services.Time.GetUtcNow();
        var state = await services.FindAsync(PurgeState.SettingName, SiteJson.Default.PurgeState, token);
        if (state is not null && IsTimely(state, now))
        {
            // A restart with a wrong clock must not end the wait, so a part of it passes on the steady clock.
            var retention = services.Options.TombstoneRetention;
            if (now - state.NotedAt < retention || services.Time.GetElapsedTime(_seen!.Value.Steady) < retention / 28
                || view.Peers.Any(peer => peer.Contact is null))
            {
                return;
            }

            await PurgeAsync(state, [.. merged.Zip(state.Merged, Math.Min)], token);
            if (view.IsDeciding)
            {
                await ForgetBucketsAsync(state.NotedAt - DeletedBucketLife, token);
            }
        }

        _seen = (now, now, services.Time.GetTimestamp());
        await services.ChangeAsync(
            PurgeState.SettingName, SiteJson.Default.PurgeState, last => new(now, merged, last?.PurgedBefore), token);
    }

    /// <summary>False if the time of the note may come from a wrong clock. The wait then begins again.</summary>
    private bool IsTimely(PurgeState state, DateTimeOffset now)
    {
        var seen = _seen?.NotedAt == state.NotedAt
            ? _seen.Value
            : (state.NotedAt, Wall: now, Steady: services.Time.GetTimestamp());
        _seen = seen;
        var (waited, jump) = (seen.Wall - state.NotedAt, now - seen.Wall - services.Time.GetElapsedTime(seen.Steady));
        return state.NotedAt <= now && jump < SiteStanding.Margin
            && waited < services.Options.TombstoneRetention + SiteStanding.Margin;
    }

    /// <summary>Null while a peer compares.</summary>
    private async ValueTask<ulong[]?> FindMergedAsync(GroupView view, CancellationToken token)
    {
        ulong[] merged = [.. (await services.Feed.GetHeadAsync(token)).Positions.Select(one => one.Sequence)];
        foreach (var peer in view.Peers)
        {
            if (await _readers.FindMergedAsync(peer.Member, token) is not { } cursor)
            {
                return null;
            }

            merged = [.. merged.Zip(cursor.Positions, (least, one) => Math.Min(least, one.Sequence))];
        }

        return merged;
    }

    private async ValueTask PurgeAsync(PurgeState state, ulong[] through, CancellationToken token)
    {
        for (int shard = 0; shard < through.Length; shard++)
        {
            while (await services.Sites.HasTombstonesAsync(shard, through[shard], token))
            {
                // The peers must be able to learn of a purge before it happens.
                await PurgeState.RaiseAsync(services, state.NotedAt, token);
                await services.Sites.PurgeAsync(shard, through[shard], token);
            }
        }
    }

    private async ValueTask ForgetBucketsAsync(DateTimeOffset before, CancellationToken token)
    {
        foreach (var mark in await services.Metadata.Settings.ListAsync(SharedNames.DeletedBucketPrefix, token))
        {
            if (SiteJson.Read(mark.Value.Span, SiteJson.Default.Moment).At < before)
            {
                // Without the record, the primary would adopt the bucket from an older copy of a site.
                await PurgeState.RaiseAsync(services, before, token);
                await services.ChangeAsync(mark.Name, SiteJson.Default.Moment, _ => null, token);
            }
        }
    }
}

/// <param name="Merged">For each shard, the sequence through which all peers had merged at that time.</param>
/// <param name="PurgedBefore">See <see cref="SiteStanding"/>.</param>
internal sealed record PurgeState(DateTimeOffset NotedAt, IReadOnlyList<ulong> Merged, DateTimeOffset? PurgedBefore)
{
    public const string SettingName = "site/purge";

    /// <summary>Begins the wait again, with a note from the future that the next run replaces.</summary>
    public static ValueTask<PurgeState?> VoidNoteAsync(SiteServices services, CancellationToken token) =>
        services.ChangeAsync(
            SettingName,
            SiteJson.Default.PurgeState,
            old => new(DateTimeOffset.MaxValue, [], old?.PurgedBefore),
            token);

    /// <summary>Without a note so far, the state gets one from the future, which the next run replaces.</summary>
    public static async ValueTask RaiseAsync(SiteServices services, DateTimeOffset purged, CancellationToken token) =>
        await services.ChangeAsync(
            SettingName,
            SiteJson.Default.PurgeState,
            stored => stored?.PurgedBefore >= purged
                ? stored
                : (stored ?? new PurgeState(DateTimeOffset.MaxValue, [], null)) with { PurgedBefore = purged },
            token);
}
