using System.Net;
using System.Xml.Linq;
using Ambry.Feed.Targets;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Objects;
using Ambry.S3.Client;

namespace Ambry.Feed.Replication;

/// <summary>
/// The versions of one key here and at one destination, both newest first. The destination has ids of its own, so a
/// version without a stored copy is found by the marks on both sides. One caller at a time.
/// </summary>
internal sealed class KeyHistories
{
    /// <summary>Bounds the memory and the requests for one key.</summary>
    private const int VersionsMax = 10_000;

    /// <summary>A copy has another ETag only after other parts or encryption, and each candidate costs a request.
    /// </summary>
    private const int OtherETagsMax = 16;

    private readonly ReplicaDestination _to;

    // The matches without a replica's status, which a client may have made.
    private readonly HashSet<string> _uncertain = [];

    private KeyHistories(ReplicaDestination to) => _to = to;

    public List<ObjectVersion> Here { get; } = [];

    public List<RemoteVersion> There { get; } = [];

    /// <summary>The ids there that are known as copies of the versions here.</summary>
    public HashSet<string?> Claimed => field ??= [.. Here.Select(version => _to.CopyOf(version)?.VersionId)];

    /// <exception cref="RejectedException">The key has too many versions.</exception>
    public static async Task<KeyHistories> ReadAsync(ReplicaDestination to, CancellationToken token)
    {
        var both = new KeyHistories(to);
        for (bool goesOn = true; goesOn; CheckCount(both.Here.Count))
        {
            (var page, goesOn) = await to.Services.Feed.Replication.ListVersionsAsync(
                to.Source, to.Key, both.Here.LastOrDefault()?.Number, 256, token);
            both.Here.AddRange(page.Select(version => version with { Parts = [] }));
        }

        for (bool goesOn = true; goesOn; CheckCount(both.There.Count))
        {
            goesOn = await both.ListThereAsync(token);
        }

        return both;
    }

    /// <summary>Sends a ListObjectVersions.</summary>
    public static async Task<(IEnumerable<(string Key, RemoteVersion Version)> Entries, bool IsTruncated)> ListAsync(
        S3Target target, ClientRequest request, CancellationToken token)
    {
        XElement page = (await target.ReadAsync(request, S3Target.StallLimit, token)).Document;
        if (page.Name.LocalName != "ListVersionsResult")
        {
            throw new IOException("the destination does not list versions");
        }

        bool isEncoded = page.Text("EncodingType") == "url";
        var entries = page.Elements().Where(one => one.Name.LocalName is "Version" or "DeleteMarker").Select(one => (
            (isEncoded ? WebUtility.UrlDecode(one.Text("Key")) : one.Text("Key")) ?? "",
            new RemoteVersion(
                one.Text("VersionId") is { Length: > 0 } id ? id : VersionIds.Null,
                one.Name.LocalName == "DeleteMarker",
                long.TryParse(one.Text("Size"), out long size) ? size : 0,
                one.Text("ETag")?.Trim('"'))));
        return (entries, page.Text("IsTruncated") == "true");
    }

    /// <summary>Returns the place of a version in <see cref="There"/>; -1 if it is not known to be there.</summary>
    public async Task<int> LocateAsync(ObjectVersion version, CancellationToken token)
    {
        string? id = _to.CopyOf(version)?.VersionId ?? (ReplicationState.Of(version).IsReplica
            ? (await FindAsync(VersionIdentity.Of(version), token)).FirstOrDefault()
            : null);
        return There.FindIndex(one => one.Id == id);
    }

    /// <summary>Returns the ids of a version's copies, or of its original. Only an id identifies a marker.</summary>
    public async Task<List<string>> FindAsync(VersionIdentity version, CancellationToken token)
    {
        var alike = There.Where(one => !Claimed.Contains(one.Id)
            && (one.IsDeleteMarker, one.SizeBytes) == (version.IsDeleteMarker, version.SizeBytes)).ToList();
        List<string> found = [.. alike.Select(one => one.Id).Where(id => id == version.Id && id != VersionIds.Null)];

        // Encryption and other parts change the ETag.
        foreach (bool hasSameETag in version.IsDeleteMarker ? [] : (bool[])[true, false])
        {
            var candidates = alike.Where(one => (one.ETag == version.ETag) == hasSameETag && one.Id != version.Id);
            found.AddRange(hasSameETag || found is [] ? await MatchAsync(version, candidates, token) : []);
        }

        return found;
    }

    /// <summary>Like <see cref="FindAsync"/>, for a deletion that may run again when these ids are gone.</summary>
    public async Task<List<string>> FindDeletableAsync(VersionIdentity version, CancellationToken token)
    {
        _uncertain.Clear();
        List<string> ids = await FindAsync(version, token);
        if (ids is [] || version.IsDeleteMarker)
        {
            return ids;
        }

        var newer = There.Take(There.FindLastIndex(one => ids.Contains(one.Id))).Where(one => !one.IsDeleteMarker
            && !Claimed.Contains(one.Id) && one.SizeBytes == version.SizeBytes && one.ETag != version.ETag);
        await MatchAsync(version, newer.Take(OtherETagsMax), token);
        return _uncertain.Count == 0
            ? ids
            : await SparedCopies.ExceptAsync(_to, version, ids, [.. _uncertain.Except(ids)], token);
    }

    /// <summary>Whether replication has written an unclaimed object there as a copy of the version.</summary>
    public async Task<bool> IsSpareAsync(RemoteVersion remote, ObjectVersion version, CancellationToken token)
    {
        var alike = There.Where(one => !one.IsDeleteMarker && one.SizeBytes == version.SizeBytes);
        return (await MatchAsync(VersionIdentity.Of(version), alike, token)).Contains(remote.Id);
    }

    private static void CheckCount(int count)
    {
        if (count > VersionsMax)
        {
            throw new RejectedException($"the key has more than {VersionsMax} versions to compare");
        }
    }

    /// <summary>
    /// A client's CopyObject there keeps the mark. So where no status shows the replicas, only the oldest match of
    /// each <see cref="ReplicaHeaders.Repeat"/> counts.
    /// </summary>
    private async Task<List<string>> MatchAsync(
        VersionIdentity version, IEnumerable<RemoteVersion> candidates, CancellationToken token)
    {
        var (certain, oldest) = (new List<string>(), new Dictionary<string, string>());
        foreach (RemoteVersion one in candidates)
        {
            if (await _to.FindHeadAsync(one.Id, token) is not { } head)
            {
                continue;
            }

            string? status = head.Headers.GetValueOrDefault(ReplicationStatus.Header);
            bool isCopy = head.Source is { } mark
                ? mark == $"{version.ReferenceId:n}" || mark == version.Original
                : one.ETag == version.ETag && ReplicaHeaders.LacksRoom(head);
            bool isOriginal = version.Id != VersionIds.Null
                && head.Headers.GetValueOrDefault(ReplicationStatus.CopiesHeader, "").Split(',').Contains(version.Id);
            certain.AddRange(isOriginal || (isCopy && status == ReplicationStatus.Replica) ? [one.Id] : []);
            if (isCopy && status is null)
            {
                oldest[head.Headers.GetValueOrDefault(ReplicaHeaders.Repeat, "")] = one.Id;
                _uncertain.Add(one.Id);
            }
        }

        return certain is [] ? [.. oldest.Values] : certain;
    }

    /// <summary>Adds a page, and returns whether more follow. Longer keys with this prefix come last.</summary>
    private async Task<bool> ListThereAsync(CancellationToken token)
    {
        var (key, last) = ($"{_to.Key}", There.LastOrDefault()?.Id);
        var request = new ClientRequest(HttpMethod.Get, _to.Bucket)
        {
            Query =
            [
                ("versions", ""), ("prefix", key), ("encoding-type", "url"), ("max-keys", last is null ? "32" : "1000"),
                ("key-marker", last is null ? null : key), ("version-id-marker", last),
            ],
        };
        var (entries, isTruncated) = await ListAsync(_to.Target, request, token);
        var isOfKey = entries.ToLookup(one => one.Key == key, one => one.Version);
        There.AddRange(isOfKey[true]);
        return isTruncated && isOfKey.Contains(true) && !isOfKey.Contains(false);
    }
}

internal sealed record RemoteVersion(string Id, bool IsDeleteMarker, long SizeBytes, string? ETag);

/// <summary>What a record of the feed keeps of a version.</summary>
/// <param name="Id">As clients see it. MinIO's replicas and imported versions have their source's.</param>
internal sealed record VersionIdentity(
    ulong Number, Guid ReferenceId, string Id, bool IsDeleteMarker, long SizeBytes, string ETag)
{
    /// <inheritdoc cref="ReplicaHeaders.FindOriginal"/>
    public string? Original { get; init; }

    public static VersionIdentity Of(ObjectVersion one) =>
        new(one.Number, one.ReferenceId, VersionIds.Format(one), one.IsDeleteMarker, one.SizeBytes, one.ETag)
        {
            Original = ReplicaHeaders.FindOriginal(one),
        };
}
