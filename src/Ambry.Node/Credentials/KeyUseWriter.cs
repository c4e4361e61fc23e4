using Ambry.Identity.Iam;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Credentials;

/// <summary>Stores a gateway's uses of access keys periodically, and on Dispose. One caller at a time.</summary>
internal sealed class KeyUseWriter(IamServices services, ILogger logger) : IAsyncDisposable
{
    /// <summary>Bounds both the writes that reads cause and the uses that a crash loses.</summary>
    public static readonly LoopInterval Interval = LoopInterval.AfterEveryRun(TimeSpan.FromMinutes(2));

    /// <summary>The metadata store of a cluster may be stopping too.</summary>
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(1);

    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        try
        {
            await services.Keys.Uses.FlushAsync(services.Settings, services.Time.GetUtcNow(), token);
        }
        catch (IOException fault)
        {
            WorkerStatus.Fail(fault.Message);
            Log.KeyUsesNotStored(logger, fault.Message);
        }

        return 0;
    }

    /// <summary>A test server has only the root key, and its stop should not wait for a sync.</summary>
    public async ValueTask DisposeAsync()
    {
        using var limit = new CancellationTokenSource(StopLimit, services.Time);
        try
        {
            if (services.Keys.Uses.HasPendingStoredKeys)
            {
                await RunOnceAsync(limit.Token);
            }
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            Log.KeyUsesNotStored(logger, "The process is stopping.");
        }
    }
}
