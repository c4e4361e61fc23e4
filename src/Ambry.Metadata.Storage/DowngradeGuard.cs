using Ambry.Disks;
using Ambry.Metadata.Commands;
using Ambry.Metadata.State;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage;

/// <summary>
/// Copies the command level into the manifest, so that older releases refuse the folder. They do not replay flushed
/// commands, and would otherwise ignore object locks and quotas. It also marks a folder whose shards may have deltas,
/// which those releases would take for damage. One caller at a time.
/// </summary>
internal sealed class DowngradeGuard(IDisk disk, string folder, ILogger logger)
{
    private int _recorded = CommandLevel.First;
    private bool _hasDeltas;

    /// <summary>A failure is only logged: the caller must go on to free log space or to close the store.</summary>
    public ValueTask UpdateAsync(IEnumerable<IShardState> states) => UpdateAsync(states, states.First(), _recorded);

    /// <param name="system">Null if the system shard has no copy here.</param>
    /// <param name="known">A level that the store has reached.</param>
    public async ValueTask UpdateAsync(IEnumerable<IShardState> states, IShardState? system, int known)
    {
        try
        {
            if (!_hasDeltas && states.Any(state => state.MayWriteDeltas))
            {
                await MetadataManifest.MarkDeltasAsync(disk, folder, CancellationToken.None);
                _hasDeltas = true;
            }

            foreach (var state in _hasDeltas ? states : [])
            {
                state.AllowDeltas();
            }

            if (_recorded < CommandLevel.Newest && system is { HasFailed: false, IsDamaged: false })
            {
                var stored = await system.GetAsync(StateKeys.Setting(CommandLevel.SettingName), CancellationToken.None);
                known = Math.Max(known, CommandLevel.OfStored(stored));
            }

            int level = Math.Min(known, CommandLevel.Newest);
            if (level > _recorded)
            {
                await MetadataManifest.RaiseLevelAsync(disk, folder, level, CancellationToken.None);
                _recorded = level;
            }
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            Log.MaintenanceFailed(logger, failure, folder);
        }
    }
}
