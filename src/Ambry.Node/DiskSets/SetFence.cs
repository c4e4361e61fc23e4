using Ambry.Metadata.Storage;
using Ambry.Node.Fences;

namespace Ambry.Node.DiskSets;

/// <summary>Combines the fences of a set's open disks. Thread safe.</summary>
internal sealed class SetFence(RunningSet set, TimeProvider time) : IProcessFence
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    public IReadOnlyList<string> LostKeys
    {
        get => [.. Fences.SelectMany(fence => fence.LostKeys).Distinct()];
        set => Fences.ForEach(fence => fence.LostKeys = value);
    }

    public RestoreMark? Restored => Fences.Select(fence => fence.Restored).FirstOrDefault(mark => mark is not null);

    public bool HadRecords => Fences.Exists(fence => fence.HadRecords);

    private List<NodeFence> Fences => [.. set.Nodes.Select(node => node.Fence)];

    public Task AdvanceAsync() => Task.WhenAll(Fences.Select(fence => fence.AdvanceAsync()));

    public async Task WaitForMarkAsync(CancellationToken token)
    {
        while (Fences.Exists(fence => fence.Metadata.IsRolledBack))
        {
            await Task.Delay(Pause, time, token);
        }
    }
}
