namespace Ambry.Backup;

/// <summary>Why a backup's target cannot be used or read.</summary>
public enum BackupFault
{
    /// <summary>The target fails, is too slow or does not answer. A later attempt may succeed.</summary>
    Unavailable = 1,

    Full,

    /// <summary>The target denies the access, or lacks a feature such as object lock.</summary>
    Refused,

    /// <summary>The place holds no backups, as when a folder is not mounted or the address is wrong.</summary>
    NotFound,

    /// <summary>The place holds another store's backups.</summary>
    OtherStore,

    WrongKey,

    /// <summary>A manifest or a pack is gone.</summary>
    Missing,

    /// <summary>A manifest or a pack differs from what was written.</summary>
    Damaged,

    /// <summary>A later release wrote the file.</summary>
    NewerFormat,
}

/// <summary>
/// A fault of the target, with a message for the operator. It is no <see cref="IOException"/> and has no inner
/// exception, so that no caller takes it for a fault of the store's own disks.
/// </summary>
public sealed class BackupException(BackupFault fault, string message) : Exception(message)
{
    public BackupFault Fault { get; } = fault;

    /// <summary>Whether one file is lost for good, while the rest of the target may be intact.</summary>
    public bool IsLoss => Fault is BackupFault.Missing or BackupFault.Damaged;

    internal static BackupException Damaged(string path, string reason) =>
        new(BackupFault.Damaged, $"The backup's file {path} is damaged: {reason}.");

    internal static BackupException Missing(string path) =>
        new(BackupFault.Missing, $"The backup's file {path} is missing.");
}
