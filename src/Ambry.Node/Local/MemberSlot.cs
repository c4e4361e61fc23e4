using Ambry.Disks;
using Ambry.Metadata.Raft;

namespace Ambry.Node.Local;

/// <summary>Opens a node's Raft member at most once, and closes it. Thread safe; guarded by <c>_gate</c>.</summary>
/// <param name="closing">Must be cancelled before <see cref="DisposeAsync"/>.</param>
internal sealed class MemberSlot(Func<Task<MetadataNode>> open, TimeProvider time, CancellationToken closing)
    : IAsyncDisposable
{
    private static readonly TimeSpan RoomPause = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private volatile Task? _opening;
    private volatile MetadataNode? _open;
    private long _triedAt;

    /// <summary>Null until it has opened. It stays set after the close, for the last fence.</summary>
    public MetadataNode? Open => _open;

    /// <summary>Why the member did not open; null unless an attempt failed for good.</summary>
    public string? Fault => LacksRoom ? null : _opening?.Exception?.InnerException?.Message;

    /// <summary>Whether the last attempt found the disk full. A later call tries again.</summary>
    public bool LacksRoom =>
        _opening?.Exception?.InnerException is IOException fault && DiskException.FaultOf(fault) == DiskFault.Full;

    public Task OpenAsync()
    {
        lock (_gate)
        {
            if (_opening is null || (LacksRoom && time.GetElapsedTime(_triedAt) >= RoomPause))
            {
                _triedAt = time.GetTimestamp();
                _opening = Task.Run(async () => _open = await open(), closing);
            }

            return _opening;
        }
    }

    /// <summary>Returns null if the member does not open; see <see cref="Fault"/>.</summary>
    public async Task<MetadataNode?> TryOpenAsync(CancellationToken token)
    {
        await OpenAsync().WaitAsync(token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        token.ThrowIfCancellationRequested();
        return _open;
    }

    public async ValueTask DisposeAsync()
    {
        await OpenAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (_open?.DisposeAsync() ?? ValueTask.CompletedTask);
    }
}
