namespace Ambry.Feed.Targets;

/// <summary>
/// The server has taken a message, and dropped it for want of a consumer; the caller counts it and goes on. For a test
/// event it also means that the protocol cannot show a delivery.
/// </summary>
public sealed class UnreceivedException(string reason) : Exception(reason)
{
    /// <summary>True if the set-up is incomplete; false if consumers come and go by design.</summary>
    public bool LacksQueue { get; init; }
}
