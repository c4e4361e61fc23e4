using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>Encodes status reports and their requests; layouts: docs/formats.md, "Network frame". Pure.</summary>
internal static class ReportCodec
{
    public static EncodedFrame Encode(ReportRequest request)
    {
        var writer = new FrameWriter(4);
        writer.WriteCount(request.HasDetails ? 1 : 0);
        return writer.End(MessageType.Report);
    }

    public static ReportRequest? TryReadRequest(ReadOnlySpan<byte> body)
    {
        var reader = new FieldReader(body);
        var request = new ReportRequest(reader.ReadCount(1) == 1);
        return reader.IsComplete ? request : null;
    }

    public static EncodedFrame Encode(PeerReport report)
    {
        var writer = new FrameWriter(report.Json.Length);
        writer.Write(report.Json.Span);
        return writer.End(MessageType.ReportAnswer);
    }

    public static PeerReport ReadAnswer(ReadOnlySpan<byte> body) => new(PeerError.None, body.ToArray());
}

internal sealed record ReportRequest(bool HasDetails);
