using Ambry.Configuration;
using Ambry.Metadata.Undo;
using Ambry.Node;
using Ambry.Node.MetadataStore;

namespace Ambry.Host.Components;

/// <summary>Lets a process know whether undo is on, and turns it on in a new store.</summary>
internal static class UndoComponent
{
    /// <summary>If a metadata replica has not started by then, the worker `undo` turns undo on later.</summary>
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);

    /// <summary>A node that has only the data role may not read the setting, and submits no removal.</summary>
    public static void Follow(NodeContext node, ProcessMetadata metadata)
    {
        if (node.Options.Has(NodeRole.Gateway) || metadata.Place == MetadataPlace.Member)
        {
            metadata.Follow(
                UndoPolicy.SettingName, async (_, _, stop) => await metadata.Store!.Trash.RefreshAsync(stop));
        }
    }

    /// <summary>Runs before a gateway serves, so that its first deletion is kept.</summary>
    public static async Task PrepareAsync(NodeContext node, Trash trash, CancellationToken token)
    {
        TimeSpan retention = node.Options.Storage.DeletedRetention;
        using var limit = new CancellationTokenSource(StartLimit, node.Time);
        bool hasRead = false;
        while (!await TryPrepareAsync() && !(hasRead && limit.IsCancellationRequested))
        {
            await Task.Delay(RetryPause, node.Time, token);
        }

        async Task<bool> TryPrepareAsync()
        {
            try
            {
                await trash.RefreshAsync(token);
                hasRead = true;
                if (trash.Policy is { Since: not null } || !await trash.IsStoreNewAsync(token))
                {
                    return true;
                }

                await trash.ConfigureAsync(isOn: null, retention, affordable: null, token);
                if (retention > TimeSpan.Zero && trash.Policy is { Retention.Ticks: > 0 } policy)
                {
                    await trash.ConfigureAsync(isOn: true, policy.Retention, policy.Affordable, limit.Token);
                }

                return trash.Policy is not null;
            }
            catch (Exception fault) when (fault is IOException or OperationCanceledException)
            {
                // The metadata store logs its own outages.
                token.ThrowIfCancellationRequested();
                return false;
            }
        }
    }
}
