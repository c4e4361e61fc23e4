using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>The action for one record of a peer.</summary>
internal enum PullAction
{
    /// <summary>The record has nothing new.</summary>
    Skip,

    /// <summary>The record can be applied without fetching content.</summary>
    Apply,

    /// <summary>Its content is fetched first.</summary>
    Put,

    /// <summary>The id has other bytes here.</summary>
    Conflict,
}

/// <param name="Fetch">For a put, the index of its blob in the fetches.</param>
internal readonly record struct PlannedEntry(StoreEntry Entry, PullAction Action, int Fetch = -1);

/// <summary>
/// A run of a peer's records with the blobs that they need, as many as one request fetches. Filled by one worker, then
/// unchanged.
/// </summary>
internal sealed class PullWindow
{
    // Only a put states the content size. Most blobs are small, and those that do not fit are requested again.
    private const int UnknownSizeBytes = 64 * 1024;

    private readonly HashSet<BlobId> _ids = [];
    private long _bytes;

    public List<PlannedEntry> Entries { get; } = [];

    /// <summary>Blobs to fetch, in the order of their records.</summary>
    public List<BlobId> Fetches { get; } = [];

    /// <summary>Why the run ends before the records do; null when it is only full.</summary>
    public PullStop? Stop { get; set; }

    public void Add(in StoreEntry entry, PullAction action) => Entries.Add(new PlannedEntry(entry, action));

    /// <summary>Whether the blob of a record is fetched for an earlier one.</summary>
    public bool Fetched(BlobId id) => _ids.Contains(id);

    public bool Fits(in StoreEntry entry) => Fetches.Count == 0
        || (Fetches.Count < PeerLimits.MaxBlobsPerFetch && _bytes + SizeOf(entry) <= PeerLimits.MaxFetchBytes);

    public void AddFetch(in StoreEntry entry)
    {
        Entries.Add(new PlannedEntry(entry, PullAction.Put, Fetches.Count));
        Fetches.Add(entry.Id);
        _ids.Add(entry.Id);
        _bytes += SizeOf(entry);
    }

    private static long SizeOf(in StoreEntry entry) =>
        entry.Kind == StoreRecordKind.Put ? entry.SizeBytes : UnknownSizeBytes;
}

/// <summary>Why a pull has stopped.</summary>
internal enum PullStop
{
    /// <summary>A failure; the pull backs off.</summary>
    Failed,

    /// <summary>Another worker is fetching the next blob from another peer.</summary>
    Claimed,

    /// <summary>The data centre's leader is expected to fetch the blob.</summary>
    LeftToLeader,

    /// <summary>The rate limit or the round's byte limit is reached.</summary>
    Throttled,
}
