namespace Ambry.Gateway.Scanning;

/// <summary>The result of one scan.</summary>
/// <param name="Detail">The finding or the fault. It may come from the scanner.</param>
public sealed record ScanVerdict(ScanOutcome Outcome, string Detail = "")
{
    private const int DetailLengthMax = 200;

    /// <summary>An approval before the end of the content. c-icap gives it at once if it has no engine.</summary>
    internal static readonly ScanVerdict Unread = new(ScanOutcome.TooLarge, "the scanner did not read it to its end");

    /// <summary>Printable ASCII, so that it fits into logs and error documents.</summary>
    public string Detail { get; } =
        string.Concat(Detail.Take(DetailLengthMax).Select(c => c is < ' ' or > '~' ? '?' : c));

    /// <summary>The reason of a refusal for the client. A fault's detail may name hosts, so it is left out.</summary>
    public string Message => Outcome switch
    {
        ScanOutcome.Rejected => $"The upload check rejected the content: {Detail}",
        ScanOutcome.TooLarge => $"The content is too large for the upload check: {Detail}",
        ScanOutcome.Busy => "Too many uploads are being checked. Try again.",
        _ => "The scanner that checks uploads is unavailable.",
    };

    internal bool IsApproval => Outcome == ScanOutcome.Clean || this == Unread;
}
