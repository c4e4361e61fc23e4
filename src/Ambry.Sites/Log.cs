using Microsoft.Extensions.Logging;

namespace Ambry.Sites;

/// <summary>Log messages of sites, ids 9200 to 9249.</summary>
internal static partial class Log
{
    [LoggerMessage(
        EventId =
            9200, Level = LogLevel.Warning, Message = "The {What} of the site {Peer} cannot be followed: {Fault}")]
    public static partial void PeerFails(ILogger logger, string what, string peer, string fault);

    [LoggerMessage(
        EventId = 9201, Level = LogLevel.Information, Message = "The {What} of the site {Peer} are followed again.")]
    public static partial void PeerWorks(ILogger logger, string what, string peer);

    [LoggerMessage(
        EventId = 9202, Level = LogLevel.Information, Message = "This site compares all versions with {Peer}.")]
    public static partial void ComparisonBegins(ILogger logger, string peer);

    [LoggerMessage(EventId = 9203, Level = LogLevel.Information, Message = "The comparison with {Peer} is complete.")]
    public static partial void ComparisonEnds(ILogger logger, string peer);

    [LoggerMessage(
        EventId = 9204, Level = LogLevel.Information, Message = "The restored site has caught up, and accepts writes.")]
    public static partial void WritesResume(ILogger logger);

    [LoggerMessage(EventId = 9205, Level = LogLevel.Warning, Message = "The work of this site pauses: {Fault}")]
    public static partial void WorkPauses(ILogger logger, string fault);

    [LoggerMessage(EventId = 9206, Level = LogLevel.Information, Message = "The site {Peer} has joined.")]
    public static partial void PeerJoined(ILogger logger, string peer);

    [LoggerMessage(
        EventId = 9210,
        Level = LogLevel.Error,
        Message = "This site was rolled back to a copy of about {CopiedAt:u}: the site {Peer} has seen a later state. "
            + "It refuses writes until it has caught up. Run 'ambryctl site status'.")]
    public static partial void RolledBack(ILogger logger, string peer, DateTimeOffset copiedAt);

    [LoggerMessage(
        EventId = 9211,
        Level = LogLevel.Error,
        Message = "This site was removed from its group. It refuses writes, and its data is no longer updated.")]
    public static partial void Removed(ILogger logger);

    [LoggerMessage(
        EventId = 9212,
        Level = LogLevel.Error,
        Message = "The clock of the site {Peer} differs from this process's by {Seconds} s. Correct the wrong one.")]
    public static partial void ClocksDiffer(ILogger logger, string peer, long seconds);

    [LoggerMessage(
        EventId = 9213,
        Level = LogLevel.Information,
        Message = "The clock of the site {Peer} agrees with this process's again.")]
    public static partial void ClocksAgree(ILogger logger, string peer);
}
