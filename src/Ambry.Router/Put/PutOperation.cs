using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// One put: reads the content with a bounded number of chunks in flight, and writes the part list last. After any
/// failure, the written chunks go to the background deleter. Not thread safe.
/// </summary>
internal sealed class PutOperation(
    RouterServices services, ChunkWriter writer, BackgroundDeleter deleter, PutBlobOptions options, Stream content)
{
    private readonly ContentChunker _chunker = new(services, content, options.SizeHint);
    private readonly Queue<Task<ChunkResult>> _inFlight = new();
    private readonly List<BlobPart> _parts = [];
    private RouterError _error;
    private ReadOnlyMemory<byte> _chunkMetadata;

    // Read, but not yet owned by the writer.
    private ChunkBuffer? _held;

    public async ValueTask<PutBlobResult> RunAsync(CancellationToken token)
    {
        bool stored = false;
        try
        {
            _held = await _chunker.NextAsync(token);
            if (_held is null)
            {
                return Failed(RouterError.Busy);
            }

            if (!await _chunker.IsAtEndAsync(token))
            {
                PutBlobResult composite = await StoreCompositeAsync(token);
                stored = composite.Error == RouterError.None;
                return composite;
            }

            ChunkResult simple = TryDescribe(out ReadOnlyMemory<byte> metadata)
                ? await writer.WriteAsync(options, BlobKind.Simple, metadata, TakeHeld())
                : new ChunkResult(RouterError.BadRequest, default, 0);
            return new PutBlobResult(simple.Error, simple.Id, simple.SizeBytes);
        }
        finally
        {
            _held?.Dispose();
            if (!stored && _inFlight.Count + _parts.Count > 0)
            {
                await AbandonAsync();
            }
        }
    }

    private async ValueTask<PutBlobResult> StoreCompositeAsync(CancellationToken token)
    {
        _chunkMetadata = options.DescribeChunks?.Invoke() ?? default;
        if (_chunkMetadata.Length > BlobLimits.MaxUserMetadataBytes)
        {
            return Failed(RouterError.BadRequest);
        }

        await StoreChunksAsync(token);
        if (_error != RouterError.None)
        {
            return Failed(_error);
        }

        token.ThrowIfCancellationRequested();
        return TryDescribe(out ReadOnlyMemory<byte> description)
            ? await CompositeWriter.WriteAsync(
                services, writer, options with { UserMetadata = description }, _parts, token)
            : Failed(RouterError.BadRequest);
    }

    /// <summary>Gets the blob's own metadata. Returns false if it is too long.</summary>
    private bool TryDescribe(out ReadOnlyMemory<byte> metadata)
    {
        metadata = options.Describe?.Invoke() ?? options.UserMetadata;
        return metadata.Length <= BlobLimits.MaxUserMetadataBytes;
    }

    private async ValueTask StoreChunksAsync(CancellationToken token)
    {
        StartHeld();
        int maxParts = CompositeFormat.MaxParts(services.Options.ChunkSizeBytes);
        while (_error == RouterError.None && !await _chunker.IsAtEndAsync(token))
        {
            if (_parts.Count + _inFlight.Count >= maxParts)
            {
                _error = RouterError.BadRequest;
                return;
            }

            // The chunk that is filled next counts as one of those in flight.
            while (_inFlight.Count >= services.Options.ChunksInFlight)
            {
                await TakeOldestAsync();
            }

            if (_error != RouterError.None)
            {
                return;
            }

            _held = await _chunker.NextAsync(token);
            if (_held is null)
            {
                _error = RouterError.Busy;
                return;
            }

            StartHeld();
        }

        await TakeAllAsync();
    }

    private void StartHeld()
    {
        ChunkBuffer buffer = TakeHeld();
        _inFlight.Enqueue(writer.WriteAsync(options, BlobKind.Chunk, _chunkMetadata, buffer));
    }

    private ChunkBuffer TakeHeld()
    {
        ChunkBuffer buffer = _held!;
        _held = null;
        return buffer;
    }

    private async ValueTask TakeAllAsync()
    {
        while (_inFlight.Count > 0)
        {
            await TakeOldestAsync();
        }
    }

    private async ValueTask TakeOldestAsync()
    {
        ChunkResult chunk = await _inFlight.Dequeue();
        if (chunk.Error == RouterError.None)
        {
            _parts.Add(new BlobPart(chunk.Id, chunk.SizeBytes));
        }
        else
        {
            _error = RouterErrorMap.Combine(_error, chunk.Error);
        }
    }

    private async ValueTask AbandonAsync()
    {
        await TakeAllAsync();
        foreach (BlobPart part in _parts)
        {
            deleter.Enqueue(part.Id);
        }
    }

    private static PutBlobResult Failed(RouterError error) => new(error, default, 0);
}
