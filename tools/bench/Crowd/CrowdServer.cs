namespace Ambry.Bench.Crowd;

/// <summary>The server under test: one process, or the gateway of a cluster.</summary>
internal sealed record CrowdServer(IAsyncDisposable Process, S3Target Target, Uri Admin, int ProcessId)
    : IAsyncDisposable
{
    public ValueTask DisposeAsync() => Process.DisposeAsync();
}
