using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Testing.Router;

/// <summary>
/// Blobs in memory, with what the router promises of them: parts that nest one level, deleted blobs that stay readable
/// for who asks, deletion of a whole composite or of its list alone. Nothing is lost and nothing fails. Thread safe.
/// </summary>
public sealed class InMemoryBlobRouter(IIdSource ids, TimeProvider time) : IBlobRouter
{
    private const int BlockBytes = 64 * 1024;

    private readonly Lock _gate = new();
    private readonly Dictionary<BlobId, Blob> _blobs = [];
    private int _openReaders;
    private long _contentBytesRead;

    /// <summary>Runs when a blob has been stored, before the caller is told.</summary>
    public Func<Task>? AfterPut { get; set; }

    /// <summary>After this many bytes a reader fails.</summary>
    public int? ReadFailsAfter { get; set; }

    /// <summary>How many bytes of content were read by puts, also by those that failed.</summary>
    public long ContentBytesRead => Interlocked.Read(ref _contentBytesRead);

    /// <summary>How many lists were written over blobs that were there.</summary>
    public int Stitches { get; private set; }

    /// <summary>Refuses every put.</summary>
    public bool IsFull { get; set; }

    public int OpenReaders => Volatile.Read(ref _openReaders);

    /// <summary>What is stored and not deleted, lists and parts alike.</summary>
    public IReadOnlyList<BlobId> Live
    {
        get
        {
            lock (_gate)
            {
                return [.. _blobs.Where(item => !item.Value.IsDeleted).Select(item => item.Key)];
            }
        }
    }

    public async ValueTask<PutBlobResult> PutAsync(PutBlobOptions options, Stream content, CancellationToken token)
    {
        if (IsFull)
        {
            return new PutBlobResult(RouterError.InsufficientCapacity, default, 0);
        }

        var bytes = new MemoryStream();
        var buffer = new byte[8192];
        int read;
        while ((read = await content.ReadAsync(buffer, token)) > 0)
        {
            Interlocked.Add(ref _contentBytesRead, read);
            bytes.Write(buffer, 0, read);
        }

        var metadata = options.Describe?.Invoke() ?? options.UserMetadata;
        var id = Add(options, BlobKind.Simple, new Blob(bytes.ToArray(), [], metadata, time.GetUtcNow()));
        if (AfterPut is { } hook)
        {
            await hook();
        }

        return new PutBlobResult(RouterError.None, id, bytes.Length);
    }

    public async ValueTask<PutBlobResult> StitchAsync(
        PutBlobOptions options, IReadOnlyList<BlobPart> parts, CancellationToken token)
    {
        var stitched = Stitch(options, parts);
        if (AfterPut is { } hook)
        {
            await hook();
        }

        return stitched;
    }

    public ValueTask<OpenBlobResult> OpenReadAsync(
        BlobId id, long offset, long length, ReadScope scope, CancellationToken token)
    {
        lock (_gate)
        {
            if (Find(id, scope) is null)
            {
                return new(new OpenBlobResult(RouterError.NotFound, null));
            }

            var bytes = new MemoryStream();
            Collect(id, bytes);
            if (offset < 0 || length < 0 || offset + length > bytes.Length)
            {
                return new(new OpenBlobResult(RouterError.BadRequest, null));
            }

            Interlocked.Increment(ref _openReaders);
            var range = bytes.GetBuffer().AsMemory((int)offset, (int)length);
            return new(new OpenBlobResult(RouterError.None, new Reader(this, range, ReadFailsAfter)));
        }
    }

    public ValueTask<BlobPropertiesResult> GetPropertiesAsync(BlobId id, CancellationToken token) =>
        GetPropertiesAsync(id, ReadScope.Live, token);

    public ValueTask<BlobPropertiesResult> GetPropertiesAsync(BlobId id, ReadScope scope, CancellationToken token)
    {
        lock (_gate)
        {
            return new(Find(id, scope) is { } blob
                ? new BlobPropertiesResult(
                    RouterError.None, new BlobProperties(SizeOf(id), blob.CreatedAt), blob.Metadata)
                : new BlobPropertiesResult(RouterError.NotFound, null, default));
        }
    }

    public ValueTask<FragmentSurvey?> SurveyFragmentsAsync(BlobId id, CancellationToken token) => default;

    public ValueTask<BlobPartsResult> GetPartsAsync(BlobId id, ReadScope scope, CancellationToken token)
    {
        lock (_gate)
        {
            return new(Find(id, scope) switch
            {
                null => new BlobPartsResult(RouterError.NotFound, []),
                _ when !id.IsList => new BlobPartsResult(RouterError.BadRequest, []),
                { } blob => new BlobPartsResult(RouterError.None, blob.Parts),
            });
        }
    }

    public bool CanDeleteTogether(BlobId id) => false;

    public ValueTask<bool[]> DeleteTogetherAsync(IReadOnlyList<BlobId> ids, DeleteScope scope) =>
        new(new bool[ids.Count]);

    public ValueTask<RouterError> DeleteAsync(BlobId id, DeleteScope scope, CancellationToken token)
    {
        lock (_gate)
        {
            if (!_blobs.ContainsKey(id))
            {
                return new(RouterError.NotFound);
            }

            Mark(id, scope, isDeleted: true);
            return new(RouterError.None);
        }
    }

    public ValueTask<RouterError> UpdateTtlAsync(BlobId id, DateTimeOffset? expiresAt, CancellationToken token)
    {
        lock (_gate)
        {
            return new(Find(id, ReadScope.Live) is null ? RouterError.NotFound : RouterError.None);
        }
    }

    public ValueTask<RouterError> UndeleteAsync(BlobId id, CancellationToken token)
    {
        lock (_gate)
        {
            if (!_blobs.TryGetValue(id, out var blob))
            {
                return new(RouterError.NotFound);
            }

            var before = blob.IsDeleted;
            Mark(id, DeleteScope.Whole, isDeleted: false);
            return new(before ? RouterError.None : RouterError.NotDeleted);
        }
    }

    private PutBlobResult Stitch(PutBlobOptions options, IReadOnlyList<BlobPart> parts)
    {
        lock (_gate)
        {
            foreach (var part in parts)
            {
                bool isTooDeep = part.Id.Kind == BlobKind.Loan
                    ? options.IsSharedPart
                    : _blobs.TryGetValue(part.Id, out var listed) && listed.Parts.Any(inner => inner.Id.IsList);
                if (!_blobs.ContainsKey(part.Id) || isTooDeep || SizeOf(part.Id) != part.SizeBytes)
                {
                    return new PutBlobResult(RouterError.BadRequest, default, 0);
                }
            }

            var metadata = options.Describe?.Invoke() ?? options.UserMetadata;
            Stitches++;
            var kind = options.IsSharedPart ? BlobKind.Loan : BlobKind.Composite;
            var id = Add(options, kind, new Blob([], [.. parts], metadata, time.GetUtcNow()));
            return new PutBlobResult(RouterError.None, id, parts.Sum(part => part.SizeBytes));
        }
    }

    private BlobId Add(PutBlobOptions options, BlobKind kind, Blob blob)
    {
        lock (_gate)
        {
            var id = new BlobId(
                new DataCenterId(1), options.Account, options.Container, new PartitionId(0), kind, ids.NextId());
            _blobs.Add(id, blob);
            return id;
        }
    }

    private Blob? Find(BlobId id, ReadScope scope) =>
        _blobs.TryGetValue(id, out var blob) && (scope == ReadScope.IncludeDeleted || !blob.IsDeleted) ? blob : null;

    private long SizeOf(BlobId id) =>
        id.IsList ? _blobs[id].Parts.Sum(part => part.SizeBytes) : _blobs[id].Bytes.Length;

    private void Collect(BlobId id, MemoryStream target)
    {
        var blob = _blobs[id];
        target.Write(blob.Bytes);
        foreach (var part in blob.Parts)
        {
            Collect(part.Id, target);
        }
    }

    private void Mark(BlobId id, DeleteScope scope, bool isDeleted)
    {
        var blob = _blobs[id];
        blob.IsDeleted = isDeleted;
        foreach (var part in scope != DeleteScope.MetadataBlobOnly && id.Kind == BlobKind.Composite ? blob.Parts : [])
        {
            Mark(part.Id, scope, isDeleted);
        }
    }

    private sealed record Blob(
        byte[] Bytes, IReadOnlyList<BlobPart> Parts, ReadOnlyMemory<byte> Metadata, DateTimeOffset CreatedAt)
    {
        public bool IsDeleted { get; set; }
    }

    private sealed class Reader(InMemoryBlobRouter owner, ReadOnlyMemory<byte> rest, int? failAfter) : IBlobReader
    {
        private ReadOnlyMemory<byte> _rest = rest;
        private int _given;
        private bool _isDisposed;

        public ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token)
        {
            if (_given >= failAfter)
            {
                throw new BlobReadException(RouterError.Unavailable, "The replicas went away.");
            }

            int length = Math.Min(_rest.Length, Math.Min(BlockBytes, failAfter - _given ?? BlockBytes));
            var block = _rest[..length];
            _rest = _rest[length..];
            _given += length;
            return new(block);
        }

        public ValueTask DisposeAsync()
        {
            if (!_isDisposed)
            {
                _isDisposed = true;
                Interlocked.Decrement(ref owner._openReaders);
            }

            return ValueTask.CompletedTask;
        }
    }
}
