using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Snapshots;

namespace Ambry.Metadata.Raft.Groups;

/// <content>
/// A member whose copy of the shard is damaged, lost or has stopped, while other members have one: it votes and keeps
/// the log, but neither leads nor applies until it has fetched theirs.
/// </content>
internal sealed partial class RaftGroup
{
    public bool LacksState => (_parts.State.HasFailed || _parts.State.IsDamaged) && HasOthers;

    public bool HasOthers => Members.Any(node => node != _parts.Self);

    /// <summary>Puts a fetched state in the place of the lost one, and goes on over it.</summary>
    /// <param name="replace">Replaces the state durably; null while there is none to replace it by. After a stop
    /// between that and the change of the log, opening does the rest: <see cref="GroupOpening"/>.</param>
    public async ValueTask<InstalledSnapshot?> TryRecoverAsync(
        Func<CancellationToken, ValueTask<InstalledSnapshot?>> replace, CancellationToken token)
    {
        // A leader may offer a state at the same time.
        using var pause = await Applier.PauseAsync(token).ConfigureAwait(false);
        if (!LacksState || HasFailed || await replace(token).ConfigureAwait(false) is not { } installed)
        {
            return null;
        }

        // Nothing may have been applied since the state failed, and then the loop still waits for what comes next.
        await Applier.StopAsync().ConfigureAwait(false);
        await State.TakeStateAsync(installed).ConfigureAwait(false);
        if (_parts.Shard == 0)
        {
            await BucketCacheLoader.LoadAsync(_parts.State, _parts.Buckets, CancellationToken.None)
                .ConfigureAwait(false);
        }

        await _life.WaitAsync(CancellationToken.None).ConfigureAwait(false);
        try
        {
            if (!_isDisposed)
            {
                Applier.Start();
            }

            if (_cluster is { } cluster && !MustNotLead)
            {
                await cluster.RevertToNormalModeAsync(CancellationToken.None).ConfigureAwait(false);
            }
        }
        finally
        {
            _life.Release();
        }

        return installed;
    }
}
