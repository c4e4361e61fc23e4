using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>What reading snapshots from other members needs. Immutable, thread safe.</summary>
internal sealed record SnapshotReading(
    ISnapshotTransport Transport, SnapshotPullOptions Options, IIdSource Ids, TimeProvider Time, ILogger Logger)
{
    /// <summary>Waits after so many failures in a row.</summary>
    public Task PauseAsync(int failures, CancellationToken token)
    {
        var pause = Options.Pause * (1 << Math.Min(failures, 10));
        pause = pause < Options.PauseMax ? pause : Options.PauseMax;
        // Up to a quarter more, so that members that were cut off together do not come back together.
        pause += pause * (Ids.NextInt(256) / 1024.0);
        return Task.Delay(pause, Time, token);
    }
}
