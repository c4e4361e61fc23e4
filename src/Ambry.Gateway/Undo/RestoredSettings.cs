using System.Text;
using Ambry.Access;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Documents;
using Ambry.Gateway.Events;
using Ambry.Gateway.Lifecycle;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Objects;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Undo;

/// <summary>
/// The settings with which a deleted bucket returns. Its rules return inactive, because they would delete the
/// restored objects, or send them to targets that have moved on. Each method takes a record with all settings. Pure.
/// </summary>
public static class RestoredSettings
{
    public static ReadOnlyMemory<byte> BlockOfAll => BlockCodec.Write(PublicAccessBlock.All);

    /// <summary>The settings that all sites share.</summary>
    public static IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> AtCreation(BucketRecord deleted) =>
        from setting in deleted.Settings
        where SharedNames.IsOfBucket(setting.Key)
            && !setting.Key.StartsWith(BucketSettingNames.ReplicatedAtPrefix, StringComparison.Ordinal)
        select setting.Key == BucketSettingNames.Lifecycle ? new(setting.Key, DisableAll(setting.Value)) : setting;

    /// <summary>Returns the disabled replication rules; null for none.</summary>
    public static ReadOnlyMemory<byte>? ReplicationOf(BucketRecord deleted) =>
        deleted.Settings.TryGetValue(BucketSettingNames.Replication, out var stored)
            ? ReplicationRules.FromStored(stored).ToStored(rule => rule with { Xml = Disable(rule.Xml) })
            : default(ReadOnlyMemory<byte>?);

    /// <summary>Names each rule that was active. S3 has no inactive notification rule, so that one is spelt.</summary>
    public static IEnumerable<string> ListInactive(BucketRecord deleted)
    {
        var settings = deleted.Settings;
        var lifecycle = settings.TryGetValue(BucketSettingNames.Lifecycle, out var stored)
            ? LifecycleDocument.FromStored(stored).Xml.Children.Where(IsEnabled)
            : [];
        var replication = settings.TryGetValue(BucketSettingNames.Replication, out stored)
            ? ReplicationRules.FromStored(stored).All.Where(rule => rule.IsEnabled)
            : [];
        var events = settings.TryGetValue(BucketSettings.Notification, out stored)
            ? NotificationRule.AllOf(stored).Where(rule => rule.End is null)
            : [];
        return
        [
            .. lifecycle.Select(rule => $"left lifecycle rule '{rule["ID"]?.Text}': it returns disabled"),
            .. replication.Select(rule => $"left replication rule '{rule.Id}': it returns disabled"),
            .. events.Select(rule => $"left notification rule '{rule.Id}': set it again as {Spell(rule.Xml)}"),
        ];
    }

    private static bool IsEnabled(XmlTree rule) => rule["Status"]?.Text.Trim() == "Enabled";

    private static XmlTree Disable(XmlTree rule) => rule with
    {
        Children = [.. rule.Children.Select(one => one.Name == "Status" ? one with { Content = "Disabled" } : one)],
    };

    private static ReadOnlyMemory<byte> DisableAll(ReadOnlyMemory<byte> lifecycle)
    {
        var document = LifecycleDocument.FromStored(lifecycle);
        var xml = document.Xml with { Children = [.. document.Xml.Children.Select(Disable)] };
        return (document with { Xml = xml }).ToStored();
    }

    private static string Spell(XmlTree rule) =>
        Encoding.UTF8.GetString(BucketDocument.ToBytes(rule).Span).Split("?>", 2)[^1].Trim();
}
