using Ambry.Protocol;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>The kind of a backup frame. The values are stored, so they never change.</summary>
internal enum BackupFrame : byte
{
    Header = 1,
    ShardBegin = 2,
    Items = 3,
    ShardEnd = 4,
    Trailer = 5,
    ReferenceIds = 6,
}

/// <summary>
/// A backup is a magic and then frames: length, kind, payload, checksum. Layout: docs/formats.md, "Metadata: backup".
/// </summary>
internal static class BackupFormat
{
    /// <summary>Version 1 had no references after the shards.</summary>
    public const byte Version = 2;

    /// <summary>The version is the command level + 1, so that releases without the level refuse a backup.</summary>
    public const byte NewestVersion = Commands.CommandLevel.Newest + 1;

    public const int HeadBytes = 8;

    /// <summary>Keys and values of one frame of items; a larger item has a frame of its own.</summary>
    public const int PageBytes = 1 << 20;

    /// <summary>The largest frame: one item plus overhead.</summary>
    public const int PayloadBytesMax = 9 << 20;

    public static ReadOnlySpan<byte> Magic => "AMBRBKUP"u8;

    /// <summary>A frame's checksum covers its head and payload.</summary>
    public static uint ChecksumOf(ReadOnlySpan<byte> head, ReadOnlySpan<byte> payload) =>
        Crc32C.Append(Crc32C.Compute(head), payload);
}
