using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>Waits until the metadata replicas respond. Stateless.</summary>
internal static class ClusterOpening
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan SayEvery = TimeSpan.FromSeconds(5);

    /// <exception cref="IOException">The replicas did not respond in time.</exception>
    public static async ValueTask RunAsync(
        ClusterMetadataParts parts, ClusterMetadataSetup setup, ILogger logger, CancellationToken token)
    {
        long started = setup.Time.GetTimestamp();
        var said = TimeSpan.Zero;
        while (await TryAsync(parts, token).ConfigureAwait(false) is { } reason)
        {
            var elapsed = setup.Time.GetElapsedTime(started);
            string members = string.Join(", ", parts.Caller.Directory.Members);
            if (elapsed >= setup.OpenTimeout)
            {
                throw new IOException(
                    $"The metadata store could not be opened within {setup.OpenTimeout.TotalSeconds:0} s: {reason}. "
                    + $"Asked: {members}.");
            }

            if (elapsed - said >= SayEvery)
            {
                said = elapsed;
                Log.ClusterAwaited(logger, elapsed.TotalSeconds, reason, members);
            }

            await Task.Delay(Pause, setup.Time, token).ConfigureAwait(false);
        }
    }

    /// <summary>Returns null on success, or else a description of the obstacle.</summary>
    private static async ValueTask<string?> TryAsync(ClusterMetadataParts parts, CancellationToken token)
    {
        await parts.Poll.RunOnceAsync(token).ConfigureAwait(false);
        if (parts.Caller.Directory.ShardCount == 0)
        {
            return "no member answers";
        }

        var error = await parts.View.CatchUpAsync(token).ConfigureAwait(false);
        return error == MetadataError.None ? null : $"the system shard answers {error}";
    }
}
