using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Host.Components;
using Ambry.Node;
using Ambry.Node.DiskSets;

namespace Ambry.Host.Serving;

/// <summary>
/// What a start waits for. A process of a cluster waits for nothing, because its peers may start later. One that has
/// the whole metadata store serves when it has opened.
/// </summary>
internal class StartWaits
{
    /// <summary>After this, the process starts unready and opens its gateway later.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    public static StartWaits For(ServerNode node) =>
        node.Local.Process.Options.SharesMetadata ? new StartWaits()
        : node.Growth is { } growth ? new OfSet(node, growth)
        : new OfFolder(node);

    /// <summary>Waits until the access keys are cached. Returns whether the store is known to be a site.</summary>
    public virtual Task<bool> ForSettingsAsync(CancellationToken token) => Task.FromResult(false);

    /// <exception cref="StartupException">The process has refused to serve.</exception>
    public virtual Task ForGatewayAsync(bool isSite, CancellationToken token) => Task.CompletedTask;

    /// <inheritdoc cref="ForGatewayAsync"/>
    public virtual Task ForServiceAsync(CancellationToken token) => Task.CompletedTask;

    private abstract class Alone(ServerNode node) : StartWaits
    {
        protected ServerNode Node => node;

        protected NodeContext Process => node.Local.Process;

        public override async Task<bool> ForSettingsAsync(CancellationToken token)
        {
            // The store may have stopped meanwhile.
            await node.Secrets.WaitForKeysAsync(token).WaitAsync(Limit, Process.Time, token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return await SiteComponent.IsSiteAsync(node.MetadataStore.Settings, token);
        }
    }

    private sealed class OfFolder(ServerNode node) : Alone(node)
    {
        /// <summary>A new store turns undo on first. A site applies the access file, by the primary site.</summary>
        public override async Task ForGatewayAsync(bool isSite, CancellationToken token)
        {
            if (Node.Gateway is { } gateway && (isSite || !Node.Local.AwaitsMark))
            {
                await Task.WhenAny(gateway.Opening.WaitAsync(Limit, Process.Time, token), Process.Refusal.Task);
                await Process.ThrowIfRefusedAsync();
            }
        }
    }

    private sealed class OfSet(ServerNode node, SetGrowth growth) : Alone(node)
    {
        private static readonly TimeSpan NewPartitionsLimit = TimeSpan.FromSeconds(10);
        private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(20);

        public override async Task ForServiceAsync(CancellationToken token)
        {
            long started = Process.Time.GetTimestamp();
            while (Process.Time.GetElapsedTime(started) is var waited && waited < Limit && !Serves(waited))
            {
                if ((Node.Secrets.RingCheck!.Fault ?? Node.Local.MemberFault) is { } fault)
                {
                    throw new StartupException(fault);
                }

                await Process.ThrowIfRefusedAsync();
                await Task.Delay(Poll, Process.Time, token);
            }
        }

        /// <summary>New replicas take no writes before they have compared themselves. A refill is too long.</summary>
        private bool Serves(TimeSpan waited) => growth.Mapped.IsCompleted && Node.OwnFault is null
            && ((Node.WriteFault is null && !(waited < NewPartitionsLimit && HasNewPartition()))
                || Node.DiskSetWarnings.Count > 0);

        /// <summary>A grown store takes writes in its old partitions, but the new ones would be unavailable.</summary>
        private bool HasNewPartition() => Node.StorageNodes
            .SelectMany(storage => storage.Replicas).GroupBy(replica => replica.Partition)
            .Where(replicas => replicas.All(replica => replica.LastLsn == 0)).SelectMany(replicas => replicas)
            .Any(replica => replica is { State: ReplicaState.Bootstrap, Request: not ReplicaState.Bootstrap });
    }
}
