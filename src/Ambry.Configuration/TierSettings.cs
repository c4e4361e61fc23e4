using Ambry.ClusterMap;

namespace Ambry.Configuration;

/// <summary>The keys of a disk set with fast disks. A null keeps the value that the map has. Immutable.</summary>
internal sealed record TierSettings(long? BytesPerSecond, TimeSpan? After, bool? HasFastMajority)
{
    public static readonly SettingsKey<IReadOnlyList<string>> FastKey = SettingsKeys.TextList(
        "fast",
        "folders or URLs, with ranges",
        "The SSDs of a server with several folders, which take the metadata and new data. See "
        + "[fast and slow disks](operations/tiers.md).");

    public static readonly SettingsKey<long> RateKey = SettingsKeys.Bytes(
        "tier.rate",
        "32MiB",
        "1MiB",
        "64GiB",
        "Bytes a second that cool from fast to slow disks. The store keeps the last value given, as for the next two.");

    public static readonly SettingsKey<TimeSpan> AfterKey = SettingsKeys.Duration(
        "tier.after", "0s", "0s", "3650d", "The age at which data cools although fast disks have room; 0s is never.");

    public static readonly SettingsKey<bool> FastMajorityKey = SettingsKeys.Switch(
        "tier.fastMajority",
        false,
        "Keeps so few metadata replicas that the fast disks are their majority. Writes get faster, and "
        + "[fewer disks may fail](operations/tiers.md#one-or-two-ssds) than the parity says.");

    /// <inheritdoc cref="ModeSettings.FastFolders"/>
    public IReadOnlyList<string>? Folders { get; init; }

    public static TierSettings Read(SettingsReader settings)
    {
        if (settings.Get(ModeSettings.Folders) is null)
        {
            settings.Warnings.AddRange(((SettingsKey[])[FastKey, RateKey, AfterKey, FastMajorityKey])
                .Where(key => settings.IsGiven(key.Name))
                .Select(key => $"{settings.NameOf(key)} has no effect: it needs several folders."));
        }

        return new(Given(RateKey), Given(AfterKey), Given(FastMajorityKey))
        {
            Folders = settings.Get(ModeSettings.FastFolders),
        };

        T? Given<T>(SettingsKey<T> key)
            where T : struct => settings.IsGiven(key.Name) ? settings.Get(key) : null;
    }

    /// <summary>The fast folders or URLs without their ranges. Spaces separate them in the variable.</summary>
    /// <exception cref="StartupException">A word is no folder.</exception>
    public static string[] ListFast(SettingsReader settings)
    {
        bool isVariable = settings.OriginOf(FastKey.Name) == SettingsOrigin.Variable(FastKey.Variable);
        string[] words = [.. settings.Get(FastKey)!.SelectMany(
            text => isVariable ? text.Split(' ', StringSplitOptions.RemoveEmptyEntries) : [text])];
        MinioFolder.RefuseStrayWords(words, settings.NameOf(FastKey));
        return [.. words.SelectMany(Ellipsis.Expand)];
    }

    /// <summary>Null keeps the mark that the map has for the folder's disk.</summary>
    public bool? IsFast(string folder) => Folders?.Any(fast => fast == folder || fast == MinioFolder.DriveOf(folder));

    public TierPolicy Apply(TierPolicy old) =>
        new(BytesPerSecond ?? old.BytesPerSecond, After ?? old.After, HasFastMajority ?? old.HasFastMajority);
}
