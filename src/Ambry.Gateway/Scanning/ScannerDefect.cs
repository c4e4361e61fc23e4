namespace Ambry.Gateway.Scanning;

/// <summary>A scanner answers, but calls the EICAR test file clean.</summary>
/// <param name="IsUsed">Whether its clean verdicts still count.</param>
public sealed record ScannerDefect(string Scanner, string Text, bool IsUsed)
{
    /// <summary>Whether it has never found that file and need not, so that it may be no virus scanner at all.</summary>
    public bool IsAdvice { get; init; }
}
