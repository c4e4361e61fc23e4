using Ambry.Gateway.Scanning;
using Ambry.Metadata;
using Ambry.Network;
using Ambry.Node;
using Ambry.Node.MetadataStore;
using Ambry.Node.Workers;

namespace Ambry.Host.Components;

/// <summary>Connects the upload checks to the network.</summary>
internal static class ScanComponent
{
    public static Scanners Open(NodeContext node, ProcessMetadata metadata)
    {
        ScanOptions options = node.Options.Scan;
        Scanners scanners = node.Lifetime.Own(new Scanners(
            options, ConnectAsync, node.Time, node.Logs.CreateLogger("Ambry.Gateway.Scanning"), FindRecords));
        if (options.Scanners.Count > 0)
        {
            node.Drive("scanners", TestAsync, LoopInterval.AfterEveryRun(options.TestInterval));
        }

        return scanners;

        async ValueTask<int> TestAsync(CancellationToken token)
        {
            if (metadata.IsNeeded)
            {
                await metadata.StoreAsync(token);
            }

            return await scanners.RunOnceAsync(token);
        }

        IScannerRecords? FindRecords() => metadata.Settings is { } settings ? new StoredRecords(settings)
            : metadata.IsNeeded ? throw new IOException("The metadata store is not open yet.")
            : null;
    }

    private static ValueTask<Stream> ConnectAsync(ScannerAddress scanner, CancellationToken token) =>
        scanner.SocketPath is { } path
            ? ConfiguredServers.ConnectAsync(path, token)
            : ConfiguredServers.ConnectAsync(scanner.Url.IdnHost, scanner.Port, token);

    private sealed class StoredRecords(ISystemSettings settings) : IScannerRecords
    {
        public async ValueTask<bool> HasAsync(string name, CancellationToken token) =>
            await settings.FindAsync(name, token) is not null;

        public async ValueTask<bool> TryAddAsync(string name, CancellationToken token) =>
            (await settings.PutAsync(name, "{}"u8.ToArray(), 0, token)).Error
                is MetadataError.None or MetadataError.PreconditionFailed;
    }
}
