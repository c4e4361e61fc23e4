using Ambry.Backup.Format.Age;
using Ambry.Disks;

namespace Ambry.Backup.Format;

/// <summary>
/// The packs of one run. Content and pages each fill a pack of their own, while some full ones are uploaded, and each
/// has a buffer. After a fault, every later flush fails too. One caller at a time.
/// </summary>
internal sealed class PackUploads(BackupRepository repository, RunOptions options, DateTimeOffset? lockedUntil)
    : IAsyncDisposable
{
    private readonly Queue<(Task Upload, byte[] Buffer)> _running = new();
    private readonly Stack<byte[]> _free = new();
    private readonly List<PackEntry> _sealed = [];
    private readonly CancellationTokenSource _closing = new();
    private readonly OpenPack?[] _open = new OpenPack?[2];
    private bool _isDisposed;

    /// <summary>They are durable after <see cref="FlushAsync"/>.</summary>
    public IReadOnlyList<PackEntry> Sealed => _sealed;

    public long WrittenBytes { get; private set; }

    /// <summary>Adds bytes to the open pack, and their place to <paramref name="extents"/>.</summary>
    public async ValueTask AppendAsync(
        ReadOnlyMemory<byte> bytes, bool isPage, List<PackExtent> extents, CancellationToken token)
    {
        int kind = isPage ? 1 : 0;
        while (!bytes.IsEmpty)
        {
            OpenPack pack = _open[kind] ??= new OpenPack(
                BackupNames.NewPack(options.Run, options.Ids),
                _free.TryPop(out byte[]? free)
                    ? free
                    : GC.AllocateUninitializedArray<byte>(AgeFile.SizeOf(options.PackBytes)));
            int count = Math.Min(bytes.Length, options.PackBytes - pack.Length);
            AgeFile.Place(bytes.Span[..count], pack.Length, pack.Buffer);
            if (extents is [.., var last] && last.Pack == pack.Name && last.Offset + last.Length == pack.Length)
            {
                extents[^1] = last with { Length = last.Length + count };
            }
            else
            {
                extents.Add(new PackExtent(pack.Name, pack.Length, count));
            }

            pack.Length += count;
            bytes = bytes[count..];
            if (pack.Length == options.PackBytes)
            {
                await SealAsync(kind, token);
            }
        }
    }

    /// <summary>Makes all appended bytes durable.</summary>
    public async Task FlushAsync(CancellationToken token)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        await SealAsync(0, token);
        await SealAsync(1, token);
        await DrainAsync(0, token);
    }

    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        _closing.Cancel();
        while (_running.TryDequeue(out var one))
        {
            // An upload that has failed may still read its buffer.
            if (await one.Upload.CatchAsync() is null)
            {
                _free.Push(one.Buffer);
            }
        }

        foreach (OpenPack pack in _open.OfType<OpenPack>())
        {
            _free.Push(pack.Buffer);
        }

        Array.Clear(_open);
        while (_free.TryPop(out byte[]? buffer))
        {
            UnusedBuffers.Discard(buffer);
        }
    }

    private async Task SealAsync(int kind, CancellationToken token)
    {
        if (_open[kind] is not { } pack)
        {
            return;
        }

        await DrainAsync(options.UploadsMax - 1, token);
        string mac = AgeFile.Seal(repository.Key, pack.Buffer, pack.Length);
        int size = AgeFile.SizeOf(pack.Length);
        _open[kind] = null;
        _sealed.Add(new PackEntry(pack.Name, size, pack.Length, LiveBytes: 0, mac, lockedUntil));
        WrittenBytes += size;
        Task upload = repository.Target.WriteAsync(
            BackupNames.OfPack(pack.Name), pack.Buffer.AsMemory(0, size), lockedUntil, _closing.Token);
        _running.Enqueue((upload, pack.Buffer));
    }

    /// <summary>A failed upload stays in the queue, so that no manifest can follow it.</summary>
    private async Task DrainAsync(int runningMax, CancellationToken token)
    {
        using CancellationTokenRegistration watch = token.Register(_closing.Cancel);
        while (_running.TryPeek(out var oldest) && (_running.Count > runningMax || oldest.Upload.IsCompleted))
        {
            await oldest.Upload;
            _free.Push(_running.Dequeue().Buffer);
        }
    }

    private sealed record OpenPack(string Name, byte[] Buffer)
    {
        public int Length { get; set; }
    }
}
