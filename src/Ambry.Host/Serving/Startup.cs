using Ambry.Access.Policies;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Host.Dev;
using Ambry.Node;
using Ambry.Node.Fences;
using Ambry.Node.Local;
using Ambry.Node.Workers;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Serving;

/// <summary>
/// The start of a process, in stages; see docs/architecture.md, "A start". A failed stage closes all that is open.
/// Used once.
/// </summary>
internal sealed class Startup(NodeContext process)
{
    private readonly ILogger _logger = process.Logs.CreateLogger("Ambry.Host");

    /// <exception cref="StartupException">A resource is unusable or cannot be opened.</exception>
    public async Task<ServerNode> RunAsync(CancellationToken token)
    {
        try
        {
            return await RunStagesAsync(token);
        }
        catch (Exception fault)
        {
            await process.Lifetime.DisposeAsync();
            if (fault is StartupException || token.IsCancellationRequested)
            {
                throw;
            }

            string folder = process.Options.DataFolder;
            throw new StartupException(
                fault is IOException or UnauthorizedAccessException
                    ? $"{folder} cannot be used: {fault.Message}"
                    : $"{folder} does not open ({fault.GetType().Name}): {fault.Message}",
                fault);
        }
    }

    private static async Task<NodeSecrets> ReadSecretsAsync(LocalNodes local, CancellationToken token)
    {
        bool hadStore = local.Folder is { } folder && folder.FileExistsIfKnown(FenceCopies.FileName) != false;
        return await NodeSecrets.OpenAsync(
            local.Process, local.Secrets, !local.Process.Options.SharesMetadata, hadStore, token);
    }

    private async Task<ServerNode> RunStagesAsync(CancellationToken token)
    {
        Begin(StartStage.LockingFolders);
        LocalNodes local = await LockFoldersAsync();

        Begin(StartStage.ReadingSecrets);
        NodeSecrets secrets = await ReadSecretsAsync(local, token);

        Begin(StartStage.ReadingMap);
        await local.ConnectAsync(token);

        Begin(StartStage.OpeningNodes);
        await local.OpenAsync(() => secrets.CheckRingAsync(local.Metadata, local, token), token);

        Begin(StartStage.FollowingSettings);
        var node = new ServerNode(local, secrets);
        node.FollowSettings();
        node.Growth?.Drive();

        Begin(StartStage.OpeningGateway);
        var waits = StartWaits.For(node);
        bool isSite = await waits.ForSettingsAsync(token);
        await (local.Set is { IsReadOnly: true }
            ? secrets.RefuseRevokedKeysAsync(token)
            : secrets.WatchAccessFileAsync(local.Metadata, isSite, token));

        if (local.Process.Options.Has(NodeRole.Gateway))
        {
            await node.GatewayParts.OpenAsync(token);
            await waits.ForGatewayAsync(isSite, token);
        }

        Begin(StartStage.StartingWorkers);
        await node.StartWorkersAsync(token);

        Begin(StartStage.AwaitingService);
        await waits.ForServiceAsync(token);
        return node;
    }

    private async Task<LocalNodes> LockFoldersAsync()
    {
        MemoryBudget.OfProcess.Report(process.Options, _logger);
        PolicyCache.Shared.BytesMax = MemoryBudget.OfProcess.PolicyBytes;
        WorkerMetrics.Watch(process.Meters, process.Lifetime.Workers, process.Time);
        process.Lifetime.Own(process.Content.StartTrimming(process.Time));
        LocalNodes local = await LocalNodes.LockAsync(process);
        if (local.Process.Options is { Plan: var plan } options && plan == NodePlan.OneDisk)
        {
            DevFolder.Prepare(local.Folder!, options);
        }

        return local;
    }

    private void Begin(StartStage stage) => Log.StageBegun(_logger, stage);
}

/// <summary>The stages of a start, in their order.</summary>
internal enum StartStage
{
    LockingFolders,
    ReadingSecrets,
    ReadingMap,
    OpeningNodes,
    FollowingSettings,
    OpeningGateway,
    StartingWorkers,
    AwaitingService,
}
