using System.Security.Cryptography;
using Ambry.Configuration;
using Ambry.Host.Dev;
using Ambry.Host.Serving;
using Ambry.Log;
using Ambry.Metadata;
using Ambry.Node;
using Ambry.Node.Cluster;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Host.Minio;

/// <summary>
/// An empty store in a temporary folder, with the rules, providers and targets of a server, and without a listener.
/// Dispose deletes it.
/// </summary>
internal sealed class ScratchStore(string folder, ServerNode node) : IAsyncDisposable
{
    public ServerNode Node => node;

    /// <summary>A container with a read-only root may have only its shared memory.</summary>
    /// <exception cref="StartupException">No temporary folder is usable.</exception>
    public static async Task<ScratchStore> OpenAsync(ServerOptions options, CancellationToken token)
    {
        try
        {
            return await OpenAsync(options, Path.GetTempPath(), token);
        }
        catch (StartupException) when (Directory.Exists("/dev/shm"))
        {
            return await OpenAsync(options, "/dev/shm", token);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await node.DisposeAsync();
        Directory.Delete(folder, recursive: true);
    }

    private static async Task<ScratchStore> OpenAsync(ServerOptions options, string parent, CancellationToken token)
    {
        string folder = Path.Join(parent, $"ambry-check-{RandomNumberGenerator.GetHexString(24, lowercase: true)}");
        ServerOptions plain = DevDefaults.For(folder, settings =>
        {
            settings.SetDefault(ServerSettings.SegmentSize, DevLayout.SegmentBytesMin);
            settings.SetDefault(ModeSettings.MetadataSegment, MetadataOptions.FirstLogSegmentBytes);
            settings.SetDefault(ServerSettings.Durability, DurabilityMode.Interval);
            settings.SetDefault(MaintenanceSettings.BackupIntervalKey, TimeSpan.Zero);
        });
        ServerOptions scratch = plain with
        {
            Minio = options.Minio,
            Variables = options.Variables,
            S3 = options.S3,
            Identity = options.Identity,
            Feed = options.Feed,
            Outbound = options.Outbound,
            MetadataStore = plain.MetadataStore with { Limits = options.MetadataStore.Limits },
            Storage = plain.Storage with { IsSegmentSizeFixed = false },
        };
        try
        {
            var logs = NullLoggerFactory.Instance;
            return new ScratchStore(folder, await ServerNode.OpenAsync(scratch, Machine.Real, logs, null, token));
        }
        catch when (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
            throw;
        }
    }
}
