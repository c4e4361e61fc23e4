using System.Collections.Immutable;
using Ambry.Metadata;

namespace Ambry.Backup.Settings;

/// <summary>A bucket without its shards, which belong to one store. Immutable.</summary>
/// <param name="Id">Its number in that store, by which targets name it.</param>
/// <param name="Settings">As they were stored, without the local ones.</param>
internal sealed record SavedBucket(
    uint Id,
    string Name,
    DateTimeOffset CreatedAt,
    string Creator,
    string Region,
    IReadOnlyDictionary<string, byte[]> Settings,
    Quota Quota)
{
    /// <summary>The record has all settings, and belongs to no store.</summary>
    public BucketRecord ToRecord() => new(default, Name, CreatedAt, Creator, Region, ShardCount: 1)
    {
        Settings = Settings.ToImmutableSortedDictionary(
            one => one.Key, one => (ReadOnlyMemory<byte>)one.Value, StringComparer.Ordinal),
    };
}
