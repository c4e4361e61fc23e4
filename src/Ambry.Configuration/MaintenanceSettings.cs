namespace Ambry.Configuration;

/// <summary>The configuration of automatic backups and garbage collection, and its keys. Immutable.</summary>
internal sealed record MaintenanceSettings
{
    public static readonly SettingsKey<TimeSpan> BackupIntervalKey = SettingsKeys.Duration(
        "metadata.backupInterval",
        "6h",
        "0s",
        "365d",
        "How often the metadata store is backed up to the data disks, if it has changed; 0s for never.");

    public static readonly SettingsKey<int> BackupsKeptKey = SettingsKeys.Number(
        "metadata.backupsKept", 4, 1, 1000, "How many of these backups are kept.");

    public static readonly SettingsKey<TimeSpan> ScanIntervalKey = SettingsKeys.Duration(
        "garbageScan.interval",
        "1d",
        "0s",
        "365d",
        "The pause between scans that delete the unreferenced blobs that crashes leave; 0s for no scans.");

    /// <summary>Each blob costs one random read, and a hard disk serves about 150 a second.</summary>
    public static readonly SettingsKey<int> ScanRateKey = SettingsKeys.Number(
        "garbageScan.rate",
        50,
        0,
        1_000_000,
        "Blobs a second that such a scan examines at most; 0 for no limit. Unless this is set, a store of over 100 "
        + "million blobs raises it, so that a scan ends within 30 days.");

    public static readonly SettingsKey<int> CollectionRateKey = SettingsKeys.Number(
        "garbageCollection.rate",
        0,
        0,
        1_000_000,
        "Deleted or overwritten objects and parts a second whose blobs a process deletes at most; 0 for no limit. A "
        + "limit leaves the disks to reads during a mass deletion, and returns the space later.");

    /// <summary>Zero for never.</summary>
    public TimeSpan BackupInterval { get; init; } = BackupIntervalKey.Absent;

    public int BackupsKept { get; init; } = BackupsKeptKey.Absent;

    /// <summary>Zero for never.</summary>
    public TimeSpan ScanInterval { get; init; } = ScanIntervalKey.Absent;

    /// <summary>Blobs per second; 0 for no limit.</summary>
    public int ScanRate { get; init; } = ScanRateKey.Absent;

    /// <summary>Whether the operator has set <see cref="ScanRate"/>.</summary>
    public bool IsScanRateFixed { get; init; }

    /// <summary>Items of the garbage queues per second; 0 for no limit.</summary>
    public int CollectionRate { get; init; }

    public static MaintenanceSettings Read(SettingsReader settings) => new()
    {
        BackupInterval = settings.Get(BackupIntervalKey),
        BackupsKept = settings.Get(BackupsKeptKey),
        ScanInterval = settings.Get(ScanIntervalKey),
        ScanRate = settings.Get(ScanRateKey),
        IsScanRateFixed = settings.IsGiven(ScanRateKey.Name),
        CollectionRate = settings.Get(CollectionRateKey),
    };
}
