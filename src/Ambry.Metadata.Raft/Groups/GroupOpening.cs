using Ambry.Metadata.Storage.Engine;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>Reconciles a group's log and state before the group starts.</summary>
internal static class GroupOpening
{
    /// <summary>
    /// Recovers from a crash between installing a snapshot and resetting the log, by restarting the log after the
    /// state.
    /// </summary>
    /// <exception cref="MetadataLostException">Entries between the state and the log are missing.</exception>
    public static async ValueTask ReconcileAsync(
        int shard, IRaftLog log, IShardState state, IGroupSnapshots? snapshots, CancellationToken token)
    {
        if (state.HasFailed)
        {
            // The replacement state determines where the log continues.
            return;
        }

        var installed = snapshots is null
            ? null
            : await snapshots.FindInstalledAsync(shard, token).ConfigureAwait(false);
        if (installed is { } from && from.Index > log.BaseIndex && log.TermAt(from.Index) != from.Term)
        {
            await log.ResetAsync(from.Index, from.Term, token).ConfigureAwait(false);
        }

        if (state.AppliedIndex > log.LastIndex)
        {
            throw new MetadataLostException(
                $"The log of shard {shard} ends at index {log.LastIndex}, but its state holds index "
                + $"{state.AppliedIndex}: the log was lost or is an older one. Restore it, or remove this member and "
                + "add "
                + "it anew with an empty folder.");
        }

        if (state.AppliedIndex < log.BaseIndex)
        {
            throw new MetadataLostException(
                $"The log of shard {shard} begins behind index {log.BaseIndex}, but its state ends at "
                + $"{state.AppliedIndex}: the state was lost or is an older one. Remove this member and add it anew "
                + "with "
                + "an empty folder.");
        }
    }
}
