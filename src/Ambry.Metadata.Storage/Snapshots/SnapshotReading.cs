using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>The dependencies for reading remote snapshots. Immutable, thread safe.</summary>
internal sealed record SnapshotReading(
    ISnapshotTransport Transport, SnapshotPullOptions Options, IIdSource Ids, TimeProvider Time, ILogger Logger)
{
    /// <summary>Backs off according to the number of consecutive failures.</summary>
    public Task PauseAsync(int failures, CancellationToken token)
    {
        var pause = Backoff.Doubled(Options.Pause, Options.PauseMax, failures);
        // Up to 25% jitter, so that members disconnected together do not retry together.
        pause += pause * (Ids.NextInt(256) / 1024.0);
        return Task.Delay(pause, Time, token);
    }
}
