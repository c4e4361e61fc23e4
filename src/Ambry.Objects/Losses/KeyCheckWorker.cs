using Ambry.Metadata;
using Ambry.Objects.Passes;
using Ambry.Protocol;

namespace Ambry.Objects.Losses;

/// <summary>
/// Checks all keys against their content when that is due, on one gateway at a time, and keeps the list of lost keys
/// true; see ADR 0147. The methods throw <see cref="IOException"/> if the metadata store is unavailable. One
/// <see cref="RunOnceAsync"/> and one <see cref="RefreshAsync"/> at a time; the other members are thread safe.
/// </summary>
public sealed class KeyCheckWorker(KeyCheckServices services)
{
    /// <summary>Passes that are not urgent take at most a fifth of the time, whatever requests them.</summary>
    private const int RestFactor = 4;

    /// <summary>A pass that is not urgent works a quarter of its time, and an urgent one half.</summary>
    private const int PauseFactor = 3;

    private static readonly TimeSpan RetryPauseMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryPauseMax = TimeSpan.FromMinutes(1);

    /// <summary>After a start of all machines, their replicas open within this time.</summary>
    private static readonly TimeSpan OpeningTime = TimeSpan.FromSeconds(15);

    private readonly KeyInspector _inspector = new(services);

    private readonly WorkLease _lease = new(
        services.Metadata.Settings,
        LossLedger.StateSetting + "/lease",
        services.Ids.NextId(),
        services.Time,
        services.IsShared);

    private volatile LossReport? _latest;
    private ulong _changesRead;
    private long? _waitingSince;

    /// <summary>The last attempt that another process's lease or a fault ended.</summary>
    private long? _stalledAt;

    /// <summary>As this process has last read it; null before that.</summary>
    public LossReport? Latest => _latest;

    public KeyCheckServices Services => services;

    private LossLedger Ledger => services.Ledger;

    public async Task<LossReport> ReadAsync(CancellationToken token)
    {
        LossReport report = await Ledger.ReadAsync(token);
        services.Reads.Lost = report.Listed.Select(key => key.RootId).ToHashSet();
        return _latest = report;
    }

    /// <summary>Notices a restore and failed reads. Without either, it reads no disk unless it reviews.</summary>
    /// <param name="reviews">Whether to look at each listed key again.</param>
    public async Task RefreshAsync(bool reviews, CancellationToken token)
    {
        var (changes, _) = await services.Metadata.Settings.ReadChangesAsync(_changesRead, token);
        if (_latest is null || reviews
            || changes.Names?.Any(name => name.StartsWith("mapping/", StringComparison.Ordinal)) != false)
        {
            await NoteEpochAsync(token);
        }

        _changesRead = changes.Position;
        if (services.Reads.Peek() is [_, ..] failed)
        {
            await ListAsync(await _inspector.InspectAsync(failed, token), token);
            services.Reads.Forget(failed);
        }

        if (reviews && _latest!.Listed.Count > 0)
        {
            await ReviewAsync(token);
        }
    }

    /// <summary>Lists those of a verification's suspects that are lost.</summary>
    public async ValueTask RecordAsync(IReadOnlyList<LostKey> suspects, CancellationToken token) =>
        await ListAsync(await _inspector.ConfirmAsync(suspects, token), token);

    /// <summary>Runs or continues a pass if one is due. Returns 0.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        if (_latest is { } known && IsDue(known.State)
            && (_stalledAt is not { } at || services.Time.GetElapsedTime(at) >= RetryPauseMin))
        {
            _stalledAt = services.Time.GetTimestamp();
            await new Pass<KeyCheckState>(_lease, Ledger.State) { PauseFactor = FindPauseFactor }
                .RunAsync(CheckAsync, token);
        }

        return 0;
    }

    /// <summary>The pass finds further losses, and counts those beyond the list.</summary>
    private async Task ListAsync(List<Inspected> results, CancellationToken token)
    {
        var (added, unlisted) = await Ledger.AddAsync([.. KeyInspector.Having(results, ContentState.Lost)], token);
        if (added > 0 || (unlisted > 0 && _latest?.State is { Due: null } state && state.CountUnlisted() == 0))
        {
            await Ledger.RequestAsync("after a loss was found", isUrgent: false, token);
            await ReadAsync(token);
        }
    }

    /// <summary>A store gets its epoch with its first blob, which is no cause.</summary>
    private async Task NoteEpochAsync(CancellationToken token)
    {
        string? epoch = await StoreProvenance.FindEpochAsync(services.Metadata.Settings, token);
        if ((await ReadAsync(token)).State.Epoch != epoch)
        {
            await Ledger.State.ChangeAsync(
                state => (state.Epoch is null || state.Epoch == epoch
                    ? state
                    : Ledger.WithRequest(state, "after a restore of the metadata", isUrgent: true)) with
                {
                    Epoch = epoch,
                },
                token);
            await ReadAsync(token);
        }
    }

    /// <summary>A key that has left may have been renamed or completed, so only a pass proves the store well.</summary>
    private async Task ReviewAsync(CancellationToken token)
    {
        LostKey[] left =
        [
            .. (await _inspector.ReviewAsync(_latest!.Listed, token))
                .Where(one => one.State is ContentState.Readable or ContentState.Released).Select(one => one.Key),
        ];
        if (left.Length > 0)
        {
            await Ledger.RequestAsync("after lost keys have changed", isUrgent: true, token);
            await Ledger.RemoveAsync(left, token);
            await ReadAsync(token);
        }
    }

    private bool IsDue(KeyCheckState state)
    {
        if (state is not { Running: null, Last: { } last })
        {
            return true;
        }

        TimeSpan rest = TimeSpan.FromSeconds(last.Seconds > 1 ? last.Seconds * RestFactor : 0);
        TimeSpan? pause = state.Due switch
        {
            { Attempts: > 0 } again => Max(rest, Backoff.Doubled(RetryPauseMin, RetryPauseMax, again.Attempts - 1)),
            { IsUrgent: true } => TimeSpan.Zero,
            not null => rest,
            null => services.Interval is { } interval ? Max(rest, interval) : null,
        };

        // A time far in the future comes from a wrong clock.
        return (services.Time.GetUtcNow() - last.FinishedAt).Duration() >= pause;

        static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;
    }

    private int FindPauseFactor() =>
        !services.IsPaced ? 0 : _latest?.State.FindCause() is { IsUrgent: true } ? 1 : PauseFactor;

    private async ValueTask CheckAsync(Pass<KeyCheckState> pass, CancellationToken token)
    {
        var (id, now) = (services.Ids.NextId(), services.Time.GetUtcNow());
        await pass.SaveAsync(state => state.Running is null && IsDue(state)
            ? state with { Due = null, Running = new(id, state.Due ?? new("with the scrub", false, now)) }
            : state);
        if (pass.State.Running is { } running)
        {
            await ContinueAsync(pass, running, token);
        }

        await ReadAsync(token);
    }

    private async Task ContinueAsync(Pass<KeyCheckState> pass, KeyCheckPass running, CancellationToken token)
    {
        long began = services.Time.GetTimestamp();
        _waitingSince ??= began;
        var walk = new KeyWalk(services, TakeAsync)
        {
            Pace = pass.PaceAsync,
            NeedsAllPartitions =
                running.Cause.Attempts == 0 && services.Time.GetElapsedTime(_waitingSince.Value) < OpeningTime,
        };
        if (await walk.RunAsync(running.Position, token))
        {
            (_waitingSince, _stalledAt) = (null, null);
            TimeSpan took = services.Time.GetElapsedTime(began);
            await pass.SaveAsync(state => Finish(state, running, took));
            Log.KeysChecked(services.Logger, running.Tally.Checked, running.Cause.Reason, running.Tally.Unknown);
        }

        async ValueTask TakeAsync(WalkedKeys page)
        {
            WorkerStatus.KeepActive();
            var (added, unlisted) = await Ledger.AddAsync(page.Lost, token);
            var (all, beyond, unknown) = running.Tally;
            running = running with
            {
                Position = page.End,
                Tally = new KeyTally(all + page.Checked, beyond + unlisted, unknown + page.Unknown),
            };
            if (added > 0)
            {
                Log.KeysLost(services.Logger, added);
            }

            await pass.ReachAsync(state => state with { Running = running });
        }
    }

    /// <summary>A pass with unknown keys is repeated, and keeps the count of losses that it may have missed.</summary>
    private KeyCheckState Finish(KeyCheckState state, KeyCheckPass pass, TimeSpan took)
    {
        KeyTally tally = pass.Tally;
        if (tally.Unknown > 0)
        {
            tally = tally with { Unlisted = Math.Max(tally.Unlisted, state.CountUnlisted()) };
            KeyCheckCause again = pass.Cause with { Attempts = Math.Min(pass.Cause.Attempts + 1, 10) };
            state = state with { Due = state.Due ?? again };
        }

        return state with { Running = null, Last = new(services.Time.GetUtcNow(), took.TotalSeconds, tally) };
    }
}
