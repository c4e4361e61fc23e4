using System.Net;
using Ambry.Objects.Consistency;

namespace Ambry.Backup.Targets;

/// <summary>A request's body that keeps to the bandwidth limit. The wait for its turn is no stall.</summary>
internal sealed class PacedContent(ReadOnlyMemory<byte> bytes, RateLimit bandwidth, CancellationTokenSource stall)
    : HttpContent
{
    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(
        Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        // Servers close a connection that is silent for some seconds.
        int pieceBytes = (int)Math.Clamp(bandwidth.PerSecond > 0 ? bandwidth.PerSecond / 4 : 1e9, 1024, 256 << 10);
        for (int at = 0; at < bytes.Length; at += pieceBytes)
        {
            ReadOnlyMemory<byte> piece = bytes.Slice(at, Math.Min(pieceBytes, bytes.Length - at));
            stall.CancelAfter(Timeout.InfiniteTimeSpan);
            await bandwidth.SpendAsync(piece.Length, cancellationToken);
            stall.CancelAfter(S3Calls.StallLimit);
            await stream.WriteAsync(piece, cancellationToken);
        }
    }

    protected override bool TryComputeLength(out long length)
    {
        length = bytes.Length;
        return true;
    }
}
