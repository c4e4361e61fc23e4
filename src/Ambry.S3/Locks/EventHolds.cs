using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.S3.Locks;

/// <summary>Refuses the elements of a retention that ask for an event hold, which nothing would keep. Pure.</summary>
public static class EventHolds
{
    /// <exception cref="S3Exception">NotImplemented, or MalformedXML.</exception>
    public static Dictionary<string, string> ParseRetention(ReadOnlyMemory<byte> body)
    {
        XmlTree.Parse(body, "Retention").WithoutEventHold();
        return FlatDocument.Parse(body, "Retention");
    }

    internal static XmlTree WithoutEventHold(this XmlTree retention) =>
        retention["EventHold"]?.Text.Trim() is null or "" or "OFF"
        && (retention["EventHoldDuration"] ?? retention["DefaultEventHold"]) is null or { Children: [] }
            ? retention
            : throw new S3Exception(S3Errors.NotImplemented, "Event holds are not supported.");
}
