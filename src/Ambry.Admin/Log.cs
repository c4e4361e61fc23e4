using Microsoft.Extensions.Logging;

namespace Ambry.Admin;

/// <summary>Log messages of admin operations and jobs; event ids from the block 8000 to 8499.</summary>
internal static partial class Log
{
    [LoggerMessage(8009, LogLevel.Warning, "{Method} {Route} is unavailable: {Cause}")]
    public static partial void AdminUnavailable(ILogger logger, string method, string route, string cause);

    [LoggerMessage(8010, LogLevel.Error, "{Method} {Route} failed.")]
    public static partial void AdminFailed(ILogger logger, string method, string route, Exception fault);

    [LoggerMessage(8015, LogLevel.Information, "Job {Kind} {Id} begins.")]
    public static partial void JobStarted(ILogger logger, string kind, string id);

    [LoggerMessage(8016, LogLevel.Information, "Job {Kind} {Id} ended: {Outcome} {Line}")]
    public static partial void JobEnded(ILogger logger, string kind, string id, Jobs.JobOutcome outcome, string line);

    [LoggerMessage(8017, LogLevel.Error, "Job {Kind} {Id} failed.")]
    public static partial void JobFailed(ILogger logger, string kind, string id, Exception fault);

    [LoggerMessage(8070, LogLevel.Warning, "The job file {Path} is ignored: {Fault}")]
    public static partial void JobFileIgnored(ILogger logger, string path, string fault);

    [LoggerMessage(8071, LogLevel.Warning, "The record of job {Id} cannot be updated: {Fault}")]
    public static partial void JobNotStored(ILogger logger, string id, string fault);

    [LoggerMessage(8072, LogLevel.Warning, "Job {Id} will not continue after a restart: {Fault}")]
    public static partial void JobWillNotResume(ILogger logger, string id, string fault);

    [LoggerMessage(
        8100,
        LogLevel.Warning,
        "A user signed in to the console under {Origin}, so the admin listener is published. From now on it requires "
            + "the token in the file admin-token, also of local callers. To undo this, delete {File} and restart.")]
    public static partial void PortPublished(ILogger logger, string origin, string file);

    [LoggerMessage(
        8101,
        LogLevel.Information,
        "The admin listener requires its token, because the console was published. {File} records that.")]
    public static partial void PortWasPublished(ILogger logger, string file);

    [LoggerMessage(
        8102,
        LogLevel.Error,
        "{File} cannot be created, so a restart forgets that the admin listener is published. Set adminToken. {Fault}")]
    public static partial void PublicationNotStored(ILogger logger, string file, string fault);

    [LoggerMessage(8367, LogLevel.Warning, "The history of the plots cannot be {Verb}: {Fault}")]
    public static partial void HistoryUnavailable(ILogger logger, string verb, string fault);

    [LoggerMessage(8440, LogLevel.Information, "This process made version {Version} of the cluster map: {Change}.")]
    public static partial void MapChanged(ILogger logger, long version, string change);

    [LoggerMessage(8441, LogLevel.Information, "This process finished the change that {Change}.")]
    public static partial void MembersChanged(ILogger logger, string change);

    [LoggerMessage(8480, LogLevel.Error, "{Line}")]
    public static partial void DrivesNeedAttention(ILogger logger, string line);

    [LoggerMessage(8730, LogLevel.Warning, "A disk needs space, so undo keeps objects for {Kept} and not {Retention}")]
    public static partial void UndoShortened(ILogger logger, TimeSpan kept, TimeSpan retention);

    [LoggerMessage(8731, LogLevel.Warning, "A disk with metadata is full, so deletions cannot be undone for now")]
    public static partial void UndoPaused(ILogger logger);

    /// <summary>The audit line for an operator's change or read of secrets, in its own category.</summary>
    /// <param name="who">The name of the token.</param>
    /// <param name="request">Method and target.</param>
    /// <param name="what">Optional extra detail.</param>
    [LoggerMessage(8600, LogLevel.Information, "{Who} at {Address}: {Request} answered {Status}{What}")]
    public static partial void OperatorActed(
        ILogger logger, string who, string address, string request, int status, string what);
}
