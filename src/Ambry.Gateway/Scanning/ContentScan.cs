using System.Buffers;
using Ambry.Access;
using Ambry.Gateway.Operations;
using Ambry.Objects;
using Ambry.Protocol;

namespace Ambry.Gateway.Scanning;

/// <summary>
/// The check of one content under one rule. A refusal is thrown by the call that learns of it, and by every later
/// one. The content is accepted once <see cref="FinishAsync"/> has returned. One caller at a time.
/// </summary>
public sealed class ContentScan : IAsyncDisposable
{
    private const int BlockBytes = 32 * 1024;

    private readonly Scanner _scanner;
    private readonly ScanRequest _request;
    private ScanConnection? _connection;
    private ScanVerdict? _verdict;
    private long _sentBytes;

    internal ContentScan(Scanner scanner, ScanRequest request) => (_scanner, _request) = (scanner, request);

    /// <summary>Whether the scanner still takes content. If not, the rule has accepted the rest unscanned.</summary>
    public bool IsRunning => _verdict is null;

    public async ValueTask WriteAsync(ReadOnlyMemory<byte> content, CancellationToken token)
    {
        _sentBytes += content.Length;
        await SettleAsync(_verdict ?? _scanner.CheckSize(_sentBytes) ?? await SendAsync(content, token));
    }

    /// <summary>Sends stored content, and disposes its reader. The router may reclaim its memory meanwhile.</summary>
    public async Task WriteAsync(ObjectReader reader, long lengthBytes, CancellationToken token)
    {
        await using var content = new ObjectReaderStream(reader, lengthBytes, hashes: null);
        using var block = MemoryPool<byte>.Shared.Rent(BlockBytes);
        while (IsRunning && await content.ReadAsync(block.Memory, token) is > 0 and var read)
        {
            await WriteAsync(block.Memory[..read], token);
        }
    }

    /// <summary>Waits for the verdict.</summary>
    public async ValueTask FinishAsync(CancellationToken token) =>
        await SettleAsync(_verdict ?? await _scanner.FinishAsync(_connection!, token));

    /// <summary>
    /// Returns a stream that scans the rest of the content as it is read, and ends only after its acceptance. The
    /// router completes no blob before the end of its content, so even a crash leaves no unchecked object.
    /// </summary>
    public Stream Through(Stream content) => new ScannedStream(content, this);

    public async ValueTask DisposeAsync()
    {
        if (_connection is { } open)
        {
            _connection = null;
            await _scanner.CloseAsync(_request, open);
        }
    }

    internal async ValueTask OpenAsync(TimeSpan timeout, CancellationToken token)
    {
        ScanVerdict? early = _scanner.CheckSize(_request.LengthBytes ?? 0);
        if (early is null)
        {
            (_connection, early) = await _scanner.OpenAsync(_request, timeout, token);
        }

        await SettleAsync(early);
    }

    private async ValueTask<ScanVerdict?> SendAsync(ReadOnlyMemory<byte> content, CancellationToken token) =>
        await _connection!.SendAsync(content, token) is { } early ? await _scanner.ReviewAsync(early, token) : null;

    private async ValueTask SettleAsync(ScanVerdict? verdict)
    {
        if (verdict is not null && _verdict is null)
        {
            _verdict = verdict;
            await DisposeAsync();
            _scanner.Record(_request, verdict);
        }

        if (verdict is not null && !_request.Rule.Accepts(verdict.Outcome))
        {
            throw _request.Refuse(verdict);
        }
    }

    private sealed class ScannedStream(Stream content, ContentScan scan) : ForwardStream
    {
        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            int read = await content.ReadAsync(buffer, cancellationToken);
            if (read == 0 && !buffer.IsEmpty)
            {
                await scan.FinishAsync(cancellationToken);
            }
            else
            {
                await scan.WriteAsync(buffer[..read], cancellationToken);
            }

            return read;
        }
    }
}

/// <param name="Bucket">Empty for the handle API.</param>
/// <param name="LengthBytes">The length of the content, as far as it is known.</param>
/// <param name="Refuse">Makes the error of the client's protocol.</param>
public sealed record ScanRequest(
    ScanRule Rule, string Bucket, long? LengthBytes, string RequestId, Func<ScanVerdict, Exception> Refuse)
{
    /// <summary>The clients of a bucket that have no key are one caller.</summary>
    public CallerId Caller { get; init; } = new("", Bucket);
}
