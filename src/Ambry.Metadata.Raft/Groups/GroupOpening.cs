using Ambry.Metadata.Storage.Engine;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>Makes sure, before a group starts, that its log and its state fit together.</summary>
internal static class GroupOpening
{
    /// <summary>
    /// A stop between swapping a state for an installed one and resetting the log is made good: the log begins behind
    /// the state.
    /// </summary>
    /// <exception cref="MetadataLostException">Entries between the state and the log are missing.</exception>
    public static async ValueTask ReconcileAsync(
        int shard, IRaftLog log, IShardState state, IGroupSnapshots? snapshots, CancellationToken token)
    {
        if (state.HasFailed)
        {
            // What comes in its place says where the log goes on.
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
