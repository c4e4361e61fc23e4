using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Walks the parts that a range touches, in order. A nested list is fetched only when the range reaches it. Not thread
/// safe: one reader, one loop.
/// </summary>
/// <param name="stepMax">Returns the current size limit of a step.</param>
internal sealed class CompositeCursor(
    BlobFetcher fetcher, BlobPart[] parts, long start, long end, Func<int> stepMax)
{
    // The innermost is on top; there are three at most.
    private readonly Stack<OpenList> _lists = new([new OpenList(parts)]);

    // Where the next part of the innermost list starts.
    private long _position;
    private Task<PartListResult>? _pendingList;

    // The rest of the part that the last step began.
    private CursorStep _rest;

    /// <param name="wait">False to get <see cref="CursorStepKind.Pending"/> where a list has to be waited for.</param>
    /// <param name="bytesMax">A further size limit for this step.</param>
    public async ValueTask<CursorStep> NextAsync(bool wait, int bytesMax, CancellationToken token)
    {
        if (_rest.Length > 0)
        {
            return Shorten(_rest, bytesMax);
        }

        while (_position < end && _lists.TryPeek(out OpenList? list))
        {
            if (list.Next == list.Parts.Length)
            {
                _lists.Pop();
            }
            else if (list.Parts[list.Next] is { Id.IsList: true } inner && Touches(inner))
            {
                _pendingList ??= fetcher.FetchNextPartsAsync(inner.Id, token);
                if (!wait && !_pendingList.IsCompleted)
                {
                    return new CursorStep(CursorStepKind.Pending);
                }

                list.Next++;
                RouterError error = await OpenListAsync(inner.SizeBytes, _pendingList);
                if (error != RouterError.None)
                {
                    return new CursorStep(CursorStepKind.Failed, Error: error);
                }
            }
            else if (TryCut(list.Parts[list.Next++], out CursorStep step))
            {
                return Shorten(step, bytesMax);
            }
        }

        return new CursorStep(CursorStepKind.End);
    }

    /// <summary>Waits for a list that is being fetched, after the fetch was cancelled.</summary>
    public async ValueTask DrainAsync()
    {
        try
        {
            await (_pendingList ?? Task.CompletedTask);
        }
        catch (OperationCanceledException) when (_pendingList!.IsCanceled)
        {
            // The cancellation was requested, and a list holds no pooled memory.
            _pendingList = null;
        }
    }

    private async ValueTask<RouterError> OpenListAsync(long sizeBytes, Task<PartListResult> pending)
    {
        PartListResult list = await pending;
        _pendingList = null;
        long listedBytes = 0;
        foreach (BlobPart part in list.Parts)
        {
            listedBytes += part.SizeBytes;
        }

        _lists.Push(new OpenList(list.Parts));
        return list.Error == RouterError.None && listedBytes != sizeBytes ? RouterError.Corrupt : list.Error;
    }

    private CursorStep Shorten(CursorStep step, int bytesMax)
    {
        int length = Math.Min(step.Length, Math.Min(bytesMax, stepMax()));
        _rest = step with { Offset = step.Offset + length, Length = step.Length - length };
        return step with { Length = length };
    }

    private bool Touches(BlobPart part) =>
        part.SizeBytes > 0 && _position < end && _position + part.SizeBytes > start;

    /// <summary>Moves past the part; true when some of it lies in the range.</summary>
    private bool TryCut(BlobPart part, out CursorStep step)
    {
        bool touches = Touches(part);
        long from = Math.Max(start - _position, 0);
        long to = Math.Min(end - _position, part.SizeBytes);
        _position += part.SizeBytes;
        step = touches ? new CursorStep(CursorStepKind.Segment, part.Id, from, (int)(to - from)) : default;
        step = step with { BlobBytes = (int)part.SizeBytes };
        return touches;
    }

    private sealed class OpenList(BlobPart[] parts)
    {
        public BlobPart[] Parts { get; } = parts;

        public int Next { get; set; }
    }
}

internal enum CursorStepKind
{
    End,
    Segment,
    Pending,
    Failed,
}

/// <summary>The range of one stored blob that comes next, or why there is none.</summary>
internal readonly record struct CursorStep(
    CursorStepKind Kind, BlobId Id = default, long Offset = 0, int Length = 0, RouterError Error = RouterError.None)
{
    /// <summary>The blob's size according to its list.</summary>
    public int BlobBytes { get; init; }
}
