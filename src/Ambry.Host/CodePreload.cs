using Ambry.Admin;
using Ambry.ClusterMap;
using Ambry.Metadata.Storage;
using Ambry.Node.Cluster;

namespace Ambry.Host;

/// <summary>
/// Runs parts of the start that need no settings on a second core, and discards their results. A start mostly loads
/// types and compiles methods, one after the other; see ADR 0108. No step opens a file of the store or a socket.
/// </summary>
internal static class CodePreload
{
    /// <summary>Nothing waits for the steps. The start itself meets any fault of theirs, and reports it.</summary>
    public static void Start()
    {
        if (Environment.ProcessorCount > 1)
        {
            _ = Task.Factory.StartNew(
                Run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
    }

    /// <summary>In the order in which the start needs them.</summary>
    internal static void Run()
    {
        _ = AdminHandler.FindAll().ToList();
        ClusterLayout layout = ClusterLayout.Parse(DevLayout.Create(DevLayout.PartitionCount).ToJson()).Layout!;
        _ = new ClusterView(layout, DevLayout.DataCenter);
        LocalMetadataStore.PreloadCode();
    }
}
