using System.Collections.Concurrent;

namespace Ambry.Import.Drives;

/// <summary>
/// The requests that read MinIO's files. One that has missed a key in the store must still find it on the drives, so a
/// removal waits for those that began before the key had arrived. Thread safe.
/// </summary>
internal sealed class DriveReaders
{
    private readonly ConcurrentDictionary<Reader, string?> _readers = [];

    /// <param name="key">Null for a listing.</param>
    public IDisposable Enter(string? key)
    {
        var reader = new Reader(this);
        _readers[reader] = key;
        return reader;
    }

    public Task DrainAsync(IReadOnlyCollection<string> keys, CancellationToken token) => Task
        .WhenAll(_readers.Where(one => one.Value is null || keys.Contains(one.Value)).Select(one => one.Key.Task))
        .WaitAsync(token);

    private sealed class Reader(DriveReaders all)
        : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), IDisposable
    {
        public void Dispose()
        {
            all._readers.TryRemove(this, out _);
            TrySetResult();
        }
    }
}
