using System.Runtime.CompilerServices;
using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Spreads threads over several choosers, so that the puts of a large machine share no lock here. Each chooser deals
/// its own rounds, as the choosers of several gateways do. They share their sync groups. Thread safe.
/// </summary>
internal sealed class PartitionChoosers
{
    private readonly RouterServices _services;
    private readonly PartitionChooser[] _choosers;

    public PartitionChoosers(RouterServices services)
    {
        ConditionalWeakTable<ClusterView, SyncGroup[]> groups = [];
        _services = services;
        _choosers =
            [.. Enumerable.Range(0, services.Options.Scale).Select(_ => new PartitionChooser(services, groups))];
    }

    public PartitionChooser OfThread => _choosers[Environment.CurrentManagedThreadId % _choosers.Length];

    /// <inheritdoc cref="PartitionChooser.MarkSealed"/>
    public void MarkSealed(PartitionId partition)
    {
        Array.ForEach(_choosers, chooser => chooser.MarkSealed(partition));
        Log.PartitionSealed(_services.Logger, partition);
    }

    /// <inheritdoc cref="PartitionChooser.MarkOpen"/>
    public void MarkOpen(PartitionId partition) => Array.ForEach(_choosers, chooser => chooser.MarkOpen(partition));
}
