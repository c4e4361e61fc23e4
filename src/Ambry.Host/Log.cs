using Microsoft.Extensions.Logging;

namespace Ambry.Host;

/// <summary>Log messages of the process; event ids 8000 to 8999.</summary>
internal static partial class Log
{
    [LoggerMessage(8000, LogLevel.Error, "The background worker '{Worker}' failed; it runs again after a pause.")]
    public static partial void WorkerFailed(ILogger logger, string worker, Exception fault);

    [LoggerMessage(8001, LogLevel.Information, "Ready at {Address}.")]
    public static partial void Ready(ILogger logger, string address);

    [LoggerMessage(8002, LogLevel.Information, "Draining: no new connections, waiting for requests under way.")]
    public static partial void Draining(ILogger logger);

    [LoggerMessage(8003, LogLevel.Information, "Stopped.")]
    public static partial void Stopped(ILogger logger);

    [LoggerMessage(8004, LogLevel.Debug, "The process failed.")]
    public static partial void Failed(ILogger logger, Exception fault);

    [LoggerMessage(8005, LogLevel.Error, "A component did not close.")]
    public static partial void ComponentNotClosed(ILogger logger, Exception fault);

    [LoggerMessage(8010, LogLevel.Error, "{Method} {Route} failed.")]
    public static partial void AdminFailed(ILogger logger, string method, string route, Exception fault);

    [LoggerMessage(8011, LogLevel.Information, "Cluster map {Version} taken over.")]
    public static partial void MapTaken(ILogger logger, long version);

    [LoggerMessage(8012, LogLevel.Error, "Two cluster maps have version {Version}; the own is kept. Push a newer one.")]
    public static partial void MapSplit(ILogger logger, long version);

    [LoggerMessage(8013, LogLevel.Error, "Cluster map {Version} is in force, but the node does not follow it yet.")]
    public static partial void MapNotFollowed(ILogger logger, long version, Exception fault);

    [LoggerMessage(8014, LogLevel.Warning, "{Source} sent a cluster map that does not hold: {Fault}")]
    public static partial void MapRefused(ILogger logger, string source, string fault);

    [LoggerMessage(8015, LogLevel.Information, "Job {Kind} {Id} begins.")]
    public static partial void JobStarted(ILogger logger, string kind, string id);

    [LoggerMessage(8016, LogLevel.Information, "Job {Kind} {Id} ended: {Outcome} {Line}")]
    public static partial void JobEnded(ILogger logger, string kind, string id, Jobs.JobOutcome outcome, string line);

    [LoggerMessage(8017, LogLevel.Error, "Job {Kind} {Id} failed.")]
    public static partial void JobFailed(ILogger logger, string kind, string id, Exception fault);

    [LoggerMessage(8018, LogLevel.Warning, "The settings of the metadata store cannot be had: {Fault}")]
    public static partial void SettingsUnavailable(ILogger logger, string fault);

    [LoggerMessage(
        8019, LogLevel.Error, "The setting {Name} is neither an access key nor a user that this release reads.")]
    public static partial void CredentialUnreadable(ILogger logger, string name);

    [LoggerMessage(8490, LogLevel.Warning, "The last uses of access keys were not stored: {Fault}")]
    public static partial void KeyUsesNotStored(ILogger logger, string fault);

    [LoggerMessage(8020, LogLevel.Information, "Cluster map {Version} put into the metadata store.")]
    public static partial void MapPublished(ILogger logger, long version);

    [LoggerMessage(8021, LogLevel.Warning, "The metadata store does not open yet: {Fault}")]
    public static partial void MetadataNotOpen(ILogger logger, string fault);

    [LoggerMessage(8022, LogLevel.Warning, "Leadership of some shards was not transferred in time.")]
    public static partial void LeadershipKept(ILogger logger);

    [LoggerMessage(EventId = 8030, Message = "The certificate of {File} is valid until {End:u}.")]
    public static partial void CertificateTaken(ILogger logger, LogLevel level, string file, DateTime end);

    [LoggerMessage(
        8032,
        LogLevel.Warning,
        "The process may have {Limit} files and connections open at once, and needs {Needed} to serve many clients: "
        + "raise 'ulimit -n', or LimitNOFILE of its systemd unit.")]
    public static partial void FewOpenFiles(ILogger logger, long limit, long needed);

    [LoggerMessage(8031, LogLevel.Warning, "The certificate stays as it was: {Fault}")]
    public static partial void CertificateKept(ILogger logger, string fault);

    [LoggerMessage(8040, LogLevel.Information, "Root key {AccessKey} taken over, with {Former} former ones.")]
    public static partial void RootKeysTaken(ILogger logger, string accessKey, int former);

    [LoggerMessage(8041, LogLevel.Warning, "The root keys stay as they were: {Fault}")]
    public static partial void RootKeysKept(ILogger logger, string fault);

    [LoggerMessage(
        8042,
        LogLevel.Warning,
        "The secret of access key {AccessKey} has fewer than {Least} characters: anybody who sees one presigned URL "
        + "can guess it. Give its clients another key.")]
    public static partial void SecretShort(ILogger logger, string accessKey, int least);

    [LoggerMessage(
        8043,
        LogLevel.Error,
        "The secret of access key {AccessKey} is sealed with key {KeyId}, which is not in the key ring of this "
        + "process: its requests are refused here.")]
    public static partial void SecretSealed(ILogger logger, string accessKey, string keyId);

    [LoggerMessage(8044, LogLevel.Information, "Key ring taken over: {Ids}; {First} seals.")]
    public static partial void KeyRingTaken(ILogger logger, string ids, string first);

    [LoggerMessage(8045, LogLevel.Warning, "The secrets of access keys stay as they were: {Fault}")]
    public static partial void SecretsKept(ILogger logger, string fault);

    [LoggerMessage(
        8046, LogLevel.Information, "{Count} secrets of access keys are sealed with key {KeyId}, and gone elsewhere.")]
    public static partial void SecretsSealed(ILogger logger, int count, string keyId);

    [LoggerMessage(
        8047,
        LogLevel.Information,
        "A file system cannot read from the page cache alone, so reads may block their thread. The thread pool now "
        + "grows to {Threads} threads without delay.")]
    public static partial void ReadsBlock(ILogger logger, int threads);

    [LoggerMessage(
        8300, LogLevel.Warning, "A lifecycle day lasts {Day}: objects expire early. Use this only in tests.")]
    public static partial void LifecycleDayIsShort(ILogger logger, TimeSpan day);
}
