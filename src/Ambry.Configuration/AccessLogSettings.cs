namespace Ambry.Configuration;

internal enum AccessLogMode
{
    Off,
    Changes,
    All,
}

/// <summary>The configuration of the access log, and its keys. Immutable.</summary>
internal sealed record AccessLogSettings
{
    public static readonly SettingsKey<AccessLogMode> ModeKey = SettingsKeys.Choice(
        "accessLog.mode",
        AccessLogMode.Changes,
        "The requests that the access log records. `changes` are those that can destroy data or change its access.");

    /// <summary>About 700,000 records.</summary>
    public static readonly SettingsKey<long> SizeKey = SettingsKeys.Bytes(
        "accessLog.size",
        "256MiB",
        "1MiB",
        null,
        "The disk space for each of the access log's six categories. The default is at most 1% of the file system.");

    public static readonly SettingsKey<TimeSpan> DeliveryIntervalKey = SettingsKeys.Duration(
        "accessLog.deliveryInterval",
        "1m",
        "1s",
        "1h",
        "How long a gateway collects lines for one log object of a bucket with S3 server access logging.");

    public static readonly SettingsKey<int> MetricNamesKey = SettingsKeys.Number(
        "accessLog.metricNames",
        200,
        0,
        1000,
        "How many buckets, and how many accounts, have traffic metrics of their own; 0 for no such metrics.");

    public AccessLogMode Mode { get; init; } = ModeKey.Absent;

    /// <summary>Null for the default, which depends on the file system.</summary>
    public long? SizeBytes { get; init; }

    public static AccessLogSettings Read(SettingsReader settings) => new()
    {
        Mode = settings.Get(ModeKey),
        SizeBytes = settings.IsGiven(SizeKey.Name) ? settings.Get(SizeKey) : null,
    };
}
