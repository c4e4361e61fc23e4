using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Backup.Runs;

/// <summary>
/// Reads a range of a blob, also of one that was deleted after the cut. After a passing fault it continues where it
/// was. One reader, one loop.
/// </summary>
/// <param name="beforeBlock">Lets the run pause and store its progress within a large object.</param>
internal sealed class StoredReader(
    BackupServices services, BlobId blob, long offset, long length, Func<ValueTask> beforeBlock) : IBlobReader
{
    /// <summary>Clients have the router's memory, so a run waits for up to ten minutes.</summary>
    private const int BusyRetriesMax = 80;

    /// <summary>A quarter of a minute, in which a node restarts.</summary>
    private const int RetriesMax = 5;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(8);

    private IBlobReader? _inner;
    private long _done;

    /// <summary>False once so much was unavailable that waiting for each version would hold up the rest.</summary>
    public bool IsPatient { get; init; }

    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token)
    {
        await beforeBlock();
        for (int retries = 0; _done < length; retries++)
        {
            try
            {
                ReadOnlyMemory<byte> block = await (_inner ??= await OpenAsync(token)).ReadAsync(token);
                _done += block.Length;
                return block;
            }
            catch (BlobReadException fault) when (fault.Error == RouterError.Busy
                ? retries < BusyRetriesMax
                : fault.Error == RouterError.Unavailable && IsPatient && retries < RetriesMax)
            {
                await DisposeAsync();
                await Task.Delay(Backoff.Doubled(FirstPause, PauseMax, retries), services.Time, token);
            }
        }

        return default;
    }

    public async ValueTask DisposeAsync()
    {
        await (_inner?.DisposeAsync() ?? default);
        _inner = null;
    }

    private async ValueTask<IBlobReader> OpenAsync(CancellationToken token)
    {
        (RouterError error, IBlobReader? reader) = await services.Router.OpenReadAsync(
            blob, offset + _done, length - _done, ReadScope.IncludeDeleted, token);
        return reader ?? throw new BlobReadException(error, $"The content cannot be read: {error}.");
    }
}
