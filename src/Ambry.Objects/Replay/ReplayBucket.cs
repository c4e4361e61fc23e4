using Ambry.Metadata;
using Ambry.Objects.Consistency;

namespace Ambry.Objects.Replay;

/// <summary>
/// One bucket in a replay. Its name and its time of creation identify it, because a restore may change its id. Only
/// the sequential steps of a replay change it.
/// </summary>
/// <param name="createdAt">Default for the blobs of the first format, which have only the id.</param>
internal sealed class ReplayBucket(string name, DateTimeOffset createdAt)
{
    private DateTimeOffset _oldestAt = DateTimeOffset.MaxValue;
    private ReplayBucket? _main;

    /// <summary>The name in its blobs.</summary>
    public string FirstName { get; } = name;

    /// <summary>Its name in the store. It differs if a later bucket has the first one.</summary>
    public string Name { get; set; } = name;

    public bool IsDated => createdAt != default;

    public DateTimeOffset CreatedAt => IsDated ? createdAt : _oldestAt;

    /// <summary>The writer of its oldest object.</summary>
    public string Owner { get; private set; } = "";

    public string Region { get; private set; } = "";

    public bool HasLockedBlob { get; private set; }

    /// <summary>The ids that its blobs know it by; empty if it has no object's blob.</summary>
    public HashSet<uint> Ids { get; } = [];

    /// <summary>The generations that wrote its objects.</summary>
    public HashSet<Guid> Writers { get; } = [];

    /// <summary>The record in the base, before any change; null if the base lacks it.</summary>
    public BucketRecord? Base { get; init; }

    /// <summary>The record in the store; null until it is created, and in a dry run.</summary>
    public BucketRecord? Record { get; set; }

    /// <summary>Whether the base lacks it although it is older: it was deleted, or is another store's.</summary>
    public bool IsGone { get; init; }

    /// <summary>Whether its blobs get no keys, because it could not be created.</summary>
    public bool IsLeftOut { get; set; }

    /// <summary>Whether the store is marked as rebuilt for it.</summary>
    public bool IsMarked { get; set; }

    /// <summary>For a bucket of the base, the later one that needs its name.</summary>
    public ReplayBucket? Successor { get; set; }

    /// <summary>The bucket that its blobs belong to: itself, unless it is a part of a dated one.</summary>
    public ReplayBucket Main => _main ?? this;

    /// <summary>The versions that stay, without delete markers.</summary>
    public RebuiltBucket Totals { get; set; } = new(name, "", 0, 0, 0, 0, 0);

    public Dictionary<UnusedBlob, long> Unused { get; } = [];

    /// <summary>Learns from an object's blob.</summary>
    public void Add(ObjectBlobMetadata root, DateTimeOffset at)
    {
        Ids.Add(root.BucketId);
        Writers.Add(root.StoreId);
        HasLockedBlob |= root.Fields.Find(VersionFields.Lock) is not null;
        Region = Region.Length > 0 ? Region : root.BucketRegion;
        (_oldestAt, Owner) = at < _oldestAt ? (at, root.Owner) : (_oldestAt, Owner);
    }

    /// <summary>Makes the blobs of the first format a part of the dated bucket that has their id.</summary>
    public void Join(ReplayBucket dated)
    {
        _main = dated;
        (dated._oldestAt, dated.Owner) =
            _oldestAt < dated._oldestAt ? (_oldestAt, Owner) : (dated._oldestAt, dated.Owner);
    }
}
