using System.Globalization;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Commands;

/// <summary>Numbers the command set of a release. Each addition raises the level.</summary>
internal static class CommandLevel
{
    /// <summary>The level of a store that has not recorded any.</summary>
    public const int First = 1;

    /// <summary><see cref="CommandKind.PutSettingOfMany"/>.</summary>
    public const int ManySettings = 2;

    /// <summary>Version fields, object lock, quotas and batches of settings.</summary>
    public const int Fields = 3;

    /// <summary>Imported versions, and the marks of a fall-back.</summary>
    public const int Imports = 4;

    /// <summary>The change feed, and the replication state of versions.</summary>
    public const int Feed = 5;

    /// <summary>Stamps, tombstones and merges with other sites.</summary>
    public const int Sites = 6;

    /// <summary>A site's clock that no longer follows stamps from the future.</summary>
    public const int Clocks = 7;

    /// <summary>Removed versions and buckets that are kept for undo.</summary>
    public const int Undo = 8;

    /// <summary>Nodes that have only some shards, and backups in parts.</summary>
    public const int Placement = 9;

    /// <summary><see cref="CommandKind.ReplaceContent"/>.</summary>
    public const int Repairs = 10;

    /// <summary>Undo keeps delete markers, and puts versions back at their places.</summary>
    public const int History = 11;

    public const int Newest = History;

    /// <summary>The setting that records, in decimal, the command level that the logs may contain.</summary>
    public const string SettingName = "command-level";

    /// <summary>Parses the setting's value. An unreadable level is one that no release knows.</summary>
    public static int Parse(ReadOnlySpan<byte> value) =>
        int.TryParse(value, CultureInfo.InvariantCulture, out int level) ? level : int.MaxValue;

    /// <summary>The level in the setting's stored form; null if there is no setting.</summary>
    public static int OfStored(ReadOnlyMemory<byte>? stored) =>
        stored is { } bytes ? Parse(StoredValues.Setting(SettingName, bytes).Value.Span) : First;

    /// <summary>The level that a version with these fields needs.</summary>
    public static int Of(IReadOnlyList<VersionField> fields)
    {
        int level = First;
        for (int i = 0; i < fields.Count; i++)
        {
            level = Math.Max(level, OfField(fields[i].Number));
        }

        return level;
    }

    /// <summary>A field that this list lacks waits for all replicas, which is always safe.</summary>
    public static int OfField(int number) => number switch
    {
        VersionFields.Rename => First,
        VersionFields.Lock or VersionFields.Access or VersionFields.Encryption => Fields,
        VersionFields.SourceId => Imports,
        VersionFields.Replication => Feed,
        VersionFields.Stamps => Sites,
        VersionFields.Installed => Undo,
        _ => Newest,
    };

    public static int OfBucketSettings(IEnumerable<string>? names) =>
        names?.Contains(BucketSettings.ObjectLock) == true ? Fields : First;
}

/// <summary>Withholds commands until all metadata replicas support them. Thread safe.</summary>
internal interface ICommandGate
{
    /// <summary>Also returns false if a replica does not respond.</summary>
    ValueTask<bool> IsKnownToAllAsync(int level, CancellationToken token);
}
