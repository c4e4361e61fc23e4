using Ambry.Feed;

namespace Ambry.Configuration;

/// <summary>The configuration keys of the change feed.</summary>
internal static class FeedSettings
{
    public static readonly SettingsKey<TimeSpan> RetentionKey = SettingsKeys.Duration(
        "feed.retention",
        "24h",
        "1m",
        "365d",
        "How long the change feed keeps a record that every target has passed. All gateways need the same value.");

    public static readonly SettingsKey<long> BytesMaxKey = SettingsKeys.Bytes(
        "feed.bytesMax",
        "1GiB",
        "1MiB",
        "1TiB",
        "Above this size the feed drops its oldest records, even unread ones. All gateways need the same value. "
            + "A target keeps one dead letter for each 8 KiB.");

    public static FeedOptions Read(SettingsReader settings) => new()
    {
        Retention = settings.Get(RetentionKey),
        BytesMax = settings.Get(BytesMaxKey),
        Types = settings.Get(ModeSettings.TargetTypes)!,
        Targets = settings.Get(ModeSettings.Targets)!,
    };
}
