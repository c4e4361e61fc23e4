namespace Ambry.Gateway.Scanning;

/// <summary>The scanners of a gateway and their limits. Immutable.</summary>
/// <param name="BytesMax">Scanners pass larger content unread, so the gateway needs to know their limit.</param>
/// <param name="Timeout">For each write to a scanner, and for its verdict.</param>
/// <param name="ConnectionsMax">For each scanner.</param>
public sealed record ScanOptions(
    IReadOnlyList<ScannerAddress> Scanners, long BytesMax, TimeSpan Timeout, int ConnectionsMax)
{
    public static readonly ScanOptions None = new([], long.MaxValue, TimeSpan.Zero, 0);

    /// <summary>The scanners that must find the EICAR test file, even if they never have.</summary>
    public IReadOnlyList<string> EicarRequired { get; init; } = [];

    /// <summary>The scanners that are never sent that file.</summary>
    public IReadOnlyList<string> EicarExempt { get; init; } = [];

    public TimeSpan TestInterval { get; init; }
}
