using Microsoft.Extensions.Logging;

namespace Ambry.Node;

/// <summary>Log messages of a node's background work; event ids from the block 8000 to 8499.</summary>
internal static partial class Log
{
    [LoggerMessage(8000, LogLevel.Error, "The background worker '{Worker}' failed; it runs again after a pause.")]
    public static partial void WorkerFailed(ILogger logger, string worker, Exception fault);

    [LoggerMessage(8005, LogLevel.Error, "A component did not close.")]
    public static partial void ComponentNotClosed(ILogger logger, Exception fault);

    [LoggerMessage(8011, LogLevel.Information, "Cluster map {Version} taken over.")]
    public static partial void MapTaken(ILogger logger, long version);

    [LoggerMessage(8012, LogLevel.Error, "Two cluster maps have version {Version}; the own is kept. Push a newer one.")]
    public static partial void MapSplit(ILogger logger, long version);

    [LoggerMessage(8013, LogLevel.Error, "Cluster map {Version} is in force, but the node does not follow it yet.")]
    public static partial void MapNotFollowed(ILogger logger, long version, Exception fault);

    [LoggerMessage(8014, LogLevel.Warning, "{Source} sent a cluster map that does not hold: {Fault}")]
    public static partial void MapRefused(ILogger logger, string source, string fault);

    [LoggerMessage(8018, LogLevel.Warning, "The settings of the metadata store cannot be had: {Fault}")]
    public static partial void SettingsUnavailable(ILogger logger, string fault);

    [LoggerMessage(
        8019, LogLevel.Error, "The setting {Name} is neither an access key nor a user that this release reads.")]
    public static partial void CredentialUnreadable(ILogger logger, string name);

    [LoggerMessage(8020, LogLevel.Information, "Cluster map {Version} put into the metadata store.")]
    public static partial void MapPublished(ILogger logger, long version);

    [LoggerMessage(8021, LogLevel.Warning, "The metadata store does not open yet: {Fault}")]
    public static partial void MetadataNotOpen(ILogger logger, string fault);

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
        8060,
        LogLevel.Warning,
        "Anybody who reaches {Address} can read, change and delete everything in this cluster: no proof is asked for "
        + "there. Give every process a cluster secret ('ambryctl cluster secret'), or peerTls.")]
    public static partial void PeersUnproven(ILogger logger, string address);

    [LoggerMessage(8061, LogLevel.Information, "{File} was reloaded.")]
    public static partial void FileTaken(ILogger logger, string file);

    [LoggerMessage(8062, LogLevel.Warning, "The previous content stays in force: {Fault}")]
    public static partial void FileKept(ILogger logger, string fault);

    [LoggerMessage(8063, LogLevel.Warning, "{File} can be read by every user of this machine: chmod 600.")]
    public static partial void SecretReadable(ILogger logger, string file);

    [LoggerMessage(8064, LogLevel.Information, "The access file {File} was applied with {Count} change(s).")]
    public static partial void AccessFileApplied(ILogger logger, string file, int count);

    [LoggerMessage(
        8200,
        LogLevel.Error,
        "The master key {Name} is sealed with ring key {Ids}, which this process lacks. Its objects cannot be read "
        + "until that key is back in the key ring.")]
    public static partial void MasterKeyLost(ILogger logger, string name, string ids);

    [LoggerMessage(8201, LogLevel.Information, "The master key {Name} was deleted as scheduled.")]
    public static partial void MasterKeyDeleted(ILogger logger, string name);

    [LoggerMessage(
        8202, LogLevel.Error, "The master key {Name} is still in use or needed by undo, so its deletion is cancelled.")]
    public static partial void MasterKeyKept(ILogger logger, string name);

    [LoggerMessage(
        8320,
        LogLevel.Warning,
        "A version 2 URL of access key {AccessKey} is valid until {Expiry:u}. Disabling the key revokes it, and "
        + "{Setting} bounds such URLs. More of them are not logged for an hour.")]
    public static partial void LongUrl(ILogger logger, string accessKey, DateTimeOffset expiry, string setting);

    [LoggerMessage(8360, LogLevel.Warning, "The fence in {Folder} is ignored: {Reason}")]
    public static partial void FenceIgnored(ILogger logger, string folder, string reason);

    [LoggerMessage(8361, LogLevel.Warning, "The fence in {Folder} is not up to date: {Reason}")]
    public static partial void FenceNotWritten(ILogger logger, string folder, string reason);

    [LoggerMessage(8362, LogLevel.Warning, "Remove {Flag} after this start: it would also accept the next loss.")]
    public static partial void AcceptsLosses(ILogger logger, string flag);

    [LoggerMessage(8363, LogLevel.Warning, "The operator accepted a loss: {Loss}.")]
    public static partial void LossAccepted(ILogger logger, string loss);

    [LoggerMessage(8364, LogLevel.Error, "This process does not become ready: {Reason}")]
    public static partial void StartBlocked(ILogger logger, string reason);

    [LoggerMessage(8365, LogLevel.Warning, "{File} was missing and sealed nothing. It now holds a new key ring.")]
    public static partial void KeyRingRenewed(ILogger logger, string file);

    [LoggerMessage(8490, LogLevel.Warning, "The last uses of access keys were not stored: {Fault}")]
    public static partial void KeyUsesNotStored(ILogger logger, string fault);

    [LoggerMessage(8380, LogLevel.Warning, "The access log lost {Count} records: {Fault}")]
    public static partial void AccessRecordsDropped(ILogger logger, long count, string fault);

    [LoggerMessage(
        8032,
        LogLevel.Warning,
        "The process may have {Limit} files and connections open at once, and needs {Needed} to serve many clients: "
        + "raise 'ulimit -n', or LimitNOFILE of its systemd unit.")]
    public static partial void FewOpenFiles(ILogger logger, long limit, long needed);
}
