using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Objects.Consistency;
using Ambry.Protocol;

namespace Ambry.Objects.Replay;

/// <summary>What the base knows of one key. A rebuild has no base, and so knows nothing. Immutable.</summary>
/// <param name="Versions">Newest first, with delete markers.</param>
internal sealed record KeyBase(IReadOnlyList<ObjectVersion> Versions)
{
    public ObjectVersion? Current => Versions.Count > 0 ? Versions[0] : null;

    /// <summary>The blobs that the key's versions, rows and copies use, or that the base queued as garbage.</summary>
    public HashSet<BlobId> Known { get; init; } = [];

    /// <summary>The time of the key's newest row of undo.</summary>
    public DateTimeOffset? RemovedAt { get; init; }

    /// <summary>The blobs of <see cref="Versions"/> that are not live, and whether the disks show a deletion.</summary>
    public Dictionary<BlobId, bool> Missing { get; init; } = [];

    /// <summary>The references to the key's blobs that the store will have: copies and shared parts.</summary>
    public HashSet<ReferenceKey> References { get; init; } = [];
}

/// <summary>The facts that hold for all keys of a bucket. Immutable.</summary>
internal sealed record KeyRules(KnownDeletions Log, DateTimeOffset Now)
{
    /// <summary>The caller that the rows show.</summary>
    public string Caller { get; init; } = "";

    /// <summary>Whether the store that is written has undo, so that removed versions can become rows.</summary>
    public bool KeepsRows { get; init; }

    /// <summary>The base's policy of undo; null without one, or without a base.</summary>
    public UndoPolicy? BaseUndo { get; init; }

    /// <summary>The bucket as the base has it; null if it has not.</summary>
    public BucketRecord? BaseBucket { get; init; }

    /// <summary>Whether the bucket has object lock, as the base or any blob shows.</summary>
    public bool HasLock { get; init; }
}

internal enum Fate
{
    /// <summary>A version of the key.</summary>
    Version,

    /// <summary>A row of undo, whose release deletes the blob.</summary>
    Row,

    /// <summary>Neither. The blob stays on the disks.</summary>
    Keyless,
}

/// <summary>One version of a key, from the base or from a blob. Only <see cref="KeyReplay"/> changes it.</summary>
internal sealed class KeyEntry
{
    /// <summary>Null for a write that the base lacks.</summary>
    public ObjectVersion? Old { get; init; }

    /// <summary>Null for a version of the base.</summary>
    public ReplayBlob? Blob { get; init; }

    public BlobId Id => Blob?.Id ?? Old!.Blob.Id;

    public Guid ReferenceId => Blob?.ReferenceId ?? Old!.ReferenceId;

    /// <summary>The time of its removal, if the deletion log has that.</summary>
    public DateTimeOffset? LoggedAt { get; init; }

    /// <summary>Whether the log shows that a lost name still used the content: a copy, rename or undo.</summary>
    public bool IsInUse { get; init; }

    public bool IsNull { get; set; }

    /// <summary>Whether it goes below the versions of the base, like an imported one.</summary>
    public bool GoesBelow { get; set; }

    public Fate Fate { get; set; }

    /// <summary>The date of its row.</summary>
    public DateTimeOffset RemovedAt { get; set; }

    /// <summary>Whether the next null version that is added removes it, so that it counts as overwritten.</summary>
    public bool IsReplaced { get; set; }

    /// <summary>Whether it has to be committed, be it only to become a row.</summary>
    public bool IsAdded => Blob is not null && Fate != Fate.Keyless;
}

/// <summary>The doubts that an operator has to check for a key.</summary>
[Flags]
internal enum Doubts
{
    None = 0,

    /// <summary>A removed version stays: it is locked, or a lost name replaced it or used its content.</summary>
    StillLive = 1,

    /// <summary>The newest write is added, although the base may have refused it.</summary>
    UncertainAdded = 2,

    /// <summary>A write is left out, although it may have been acknowledged.</summary>
    UncertainLeftOut = 4,
}

/// <param name="Entries">In the order in which they are written.</param>
internal sealed record KeyPlan(IReadOnlyList<KeyEntry> Entries, Doubts Doubts);
