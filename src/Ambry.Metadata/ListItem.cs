using Ambry.Metadata.Codec;
using Ambry.Metadata.State;

namespace Ambry.Metadata;

/// <summary>A key with its version, or a common prefix without one. The version stays encoded. Immutable.</summary>
public readonly struct ListItem
{
    private readonly ReadOnlyMemory<byte> _stored;

    public ListItem(ReadOnlyMemory<byte> key, ObjectVersion? version)
        : this(key, version is null ? default(ReadOnlyMemory<byte>?) : VersionCodec.Encode(version))
    {
    }

    internal ListItem(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte>? stored)
    {
        Key = key;
        IsCommonPrefix = stored is null;
        _stored = stored.GetValueOrDefault();
    }

    public ReadOnlyMemory<byte> Key { get; }

    public bool IsCommonPrefix { get; }

    /// <summary>Decodes the version on every call; null for a common prefix.</summary>
    public ObjectVersion? Version => IsCommonPrefix ? null : StoredValues.Version(_stored);

    /// <summary>Reads the listed fields of a key's version without allocating.</summary>
    public ListedFields ReadFields() => VersionCodec.TryReadListed(_stored.Span, out ListedFields fields)
        ? fields
        : throw StoredValues.Corrupt("version of an object");
}
