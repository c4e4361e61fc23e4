using Ambry.Metadata.Raft;

namespace Ambry.Node.Local;

/// <summary>Opens a node's Raft member at most once, and closes it. Thread safe; guarded by <c>_gate</c>.</summary>
/// <param name="closing">Must be cancelled before <see cref="DisposeAsync"/>.</param>
internal sealed class MemberSlot(Func<Task<MetadataNode>> open, CancellationToken closing) : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private volatile Task? _opening;
    private volatile MetadataNode? _open;

    /// <summary>Null until it has opened. It stays set after the close, for the last fence.</summary>
    public MetadataNode? Open => _open;

    /// <summary>Why the member did not open; null unless an attempt failed.</summary>
    public string? Fault => _opening?.Exception?.InnerException?.Message;

    public Task OpenAsync()
    {
        lock (_gate)
        {
            return _opening ??= Task.Run(async () => _open = await open(), closing);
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
