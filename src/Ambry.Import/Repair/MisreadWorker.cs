using Ambry.Objects;
using Ambry.Objects.Passes;
using Ambry.Protocol;

namespace Ambry.Import.Repair;

/// <summary>
/// Runs a <see cref="MisreadPass"/> at the start, and repeats it while anything is left. One caller at a time.
/// </summary>
/// <param name="isShared">Whether other processes use the metadata store.</param>
internal sealed class MisreadWorker(ImportServices services, bool isShared)
{
    /// <summary>Repeated passes take a twentieth of the time.</summary>
    private const int PauseFactor = 20;

    private static readonly TimeSpan PauseMax = TimeSpan.FromHours(6);

    /// <summary>Only another site's mark can give such a store new work.</summary>
    private static readonly TimeSpan ClearPause = TimeSpan.FromMinutes(1);

    private readonly BoundedSet<BlobId> _unordered = new();

    private readonly WorkLease _lease = new(
        services.Metadata.Settings, $"{MisreadState.Name}/lease", services.Ids.NextId(), services.Time, isShared);

    private (long Since, TimeSpan Length) _pause;
    private bool _hasPassed;

    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        long start = services.Time.GetTimestamp();
        long hints = services.Misreads.Hints;
        bool isWoken = services.Misreads is { IsClear: false, HasNewHints: true };
        if ((!isWoken && services.Time.GetElapsedTime(_pause.Since) < _pause.Length)
            || await FindWorkAsync(token) is not var (scope, last))
        {
            return 0;
        }

        var repair = new VersionRepair(services, scope, _unordered);
        bool isRepeated = _hasPassed;
        if (await new Pass<MisreadState>(_lease, MisreadState.SettingOf(services, scope)).RunAsync(
            (pass, stop) => new MisreadPass(services, scope, pass, repair).RunAsync(stop), token) == LeaseOutcome.Done)
        {
            _hasPassed = true;
            services.Misreads.OnPassed(hints);
        }

        // A pass that repaired something, or that filled the caches, says little about the cost of the next one.
        if ((await FindWorkAsync(token))?.State.Repaired == last.Repaired && isRepeated)
        {
            TimeSpan pause = PauseFactor * services.Time.GetElapsedTime(start);
            _pause = (services.Time.GetTimestamp(), pause < PauseMax ? pause : PauseMax);
        }

        return 0;
    }

    private async Task<(MisreadScope Scope, MisreadState State)?> FindWorkAsync(CancellationToken token)
    {
        try
        {
            var work = await services.Misreads.RefreshAsync(token);
            _pause = work is null ? (services.Time.GetTimestamp(), ClearPause) : default;
            return work;
        }
        catch (IOException)
        {
            // The metadata store reports its own outages, and reads stay guarded.
            return null;
        }
    }
}
