using System.Runtime.CompilerServices;
using Ambry.Columnar;
using Ambry.Gateway;
using Ambry.Gateway.Inventory;
using Ambry.Inventory;
using Ambry.Node;
using Ambry.Node.Workers;
using Ambry.Objects.Lifecycle;

namespace Ambry.Host.Components;

/// <summary>Runs a gateway's inventory worker.</summary>
internal static class InventoryComponent
{
    /// <summary>Operators filter by this name, so it does not follow the namespace.</summary>
    private const string Category = "Ambry.Node.Inventory.InventoryWorker";

    /// <summary>How soon a report starts after midnight, a change of its configuration or a request.</summary>
    private const double PollSecondsMax = 5;

    public static ParquetEncoder? FindParquet() => OptionalAssemblies.Has("Ambry.Columnar") ? LoadParquet() : null;

    public static InventoryWorker Open(
        ComponentLifetime lifetime, NodeContext node, LifecycleServices lifecycle, S3Gateway gateway)
    {
        var logger = node.Logs.CreateLogger(Category);
        var worker = new InventoryWorker(lifecycle, gateway.Inventories, node.Options.SharesMetadata, logger);
        var pause = TimeSpan.FromSeconds(Math.Min(PollSecondsMax, lifecycle.Day.TotalSeconds / 4));
        lifetime.Drive("inventory", worker.RunOnceAsync, LoopInterval.AfterEveryRun(pause), node.Time, logger);
        return worker;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static ParquetEncoder LoadParquet() => ParquetFile.WriteAsync;
}
