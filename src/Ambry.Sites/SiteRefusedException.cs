namespace Ambry.Sites;

/// <summary>A site refuses an operation. The message is meant for an operator.</summary>
public sealed class SiteRefusedException(string message) : IOException(message)
{
    /// <summary>A code of <see cref="Checks.PeerReport.FaultCode"/>; it does not travel to another site.</summary>
    public string? Code { get; init; }
}
