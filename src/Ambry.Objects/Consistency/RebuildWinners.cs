using System.Security.Cryptography;
using System.Text;
using Ambry.Protocol;

namespace Ambry.Objects.Consistency;

/// <summary>
/// The newest blob of each key in this pass. Keys are stored as 128-bit hashes, so long keys take no extra memory. Not
/// thread safe.
/// </summary>
internal sealed class RebuildWinners(int pass, int passes, KnownDeletions deletions)
{
    private readonly Dictionary<(UInt128 Key, Guid Version), Candidate> _newest = [];
    private readonly Dictionary<UInt128, Candidate> _needed = [];
    private readonly Dictionary<UInt128, DateTimeOffset> _appendedAt = [];
    private readonly Dictionary<Guid, Candidate> _deleted = [];
    private readonly Dictionary<UInt128, Candidate> _outlived = [];
    private readonly Dictionary<Guid, (UInt128 Key, Candidate Blob, bool WasRow)> _live = [];
    private readonly HashSet<UInt128> _appended = [];

    /// <summary>Call it once, after all blobs. Both lists are oldest first, like the versions of a key.</summary>
    public (List<BlobId> Winners, List<KeylessBlob> Keyless) Decide()
    {
        List<Candidate> winners = [];
        foreach (var ((key, _), newest) in _newest)
        {
            foreach (var winner in Choose(key, newest))
            {
                winners.Add(winner);
                _outlived.Remove(key);
            }
        }

        // These keys existed at the loss, with a copy that no blob shows.
        winners.AddRange(_outlived.Values);
        HashSet<Guid> won = [.. winners.Select(one => one.Write)];
        var keyless = _live.Values
            .Select(one => (one.Blob, IsLive: true, MayBeRow: one.WasRow || !_appended.Contains(one.Key)))
            .Concat(_deleted.Values.Select(one => (Blob: one, IsLive: false, MayBeRow: true)))
            .Where(one => won.Add(one.Blob.Write))
            .OrderBy(one => (one.Blob.ShownAt, one.Blob.CreatedAt));
        return (
            [.. winners.OrderBy(one => (one.ShownAt, one.CreatedAt)).Select(one => one.Blob)],
            [.. keyless.Select(one => new KeylessBlob(one.Blob.Blob, one.IsLive, one.MayBeRow))]);
    }

    /// <summary>
    /// Keeps the newest blob by the object's modification time, then creation time, then id, regardless of scan order.
    /// </summary>
    /// <param name="keepsVersions">Every version written with versioning enabled wins by itself.</param>
    /// <returns>The versioning mode under which the losing blob was written; null unless one is left over.</returns>
    public VersionMode? Add(ObjectBlobMetadata root, DateTimeOffset createdAt, BlobId blob, bool keepsVersions)
    {
        // Two lists of one upload have the same parts, so deleting one of them would destroy the other.
        var version = root.UploadId == Guid.Empty ? root.ReferenceId : root.UploadId;
        var name = (Key: HashOf(root), keepsVersions && root.Mode == VersionMode.On ? version : Guid.Empty);
        if ((int)(uint)(name.Key % (uint)passes) != pass)
        {
            return null;
        }

        var shown = root.LastModified == default ? createdAt : root.LastModified;
        var candidate = new Candidate(shown, createdAt, blob, root.Mode, version);
        if (root.IsAppended)
        {
            _appended.Add(name.Key);
        }

        if (deletions.Find(blob) is not null)
        {
            _deleted[version] = candidate;
            if (deletions.IsOutlived(root.ReferenceId) || deletions.FindSurvivor(root.ReferenceId) is not null)
            {
                KeepNewer(_outlived, name.Key, candidate);
            }

            if (root.IsAppended && createdAt > _appendedAt.GetValueOrDefault(name.Key))
            {
                _appendedAt[name.Key] = createdAt;
            }

            return null;
        }

        if (deletions.IsNeeded(blob, root.ReferenceId))
        {
            KeepNewer(_needed, name.Key, candidate);
            _live[version] = (name.Key, candidate, deletions.Find(blob, root.ReferenceId) is not null);
        }

        if (!_newest.TryGetValue(name, out var best))
        {
            _newest[name] = candidate;
            return null;
        }

        if (best.Blob == blob)
        {
            return null;
        }

        (_newest[name], var loser) = candidate.IsNewerThan(best) ? (candidate, best) : (best, candidate);
        return _live.ContainsKey(loser.Write) ? null : loser.Mode;
    }

    private static void KeepNewer(Dictionary<UInt128, Candidate> newest, UInt128 key, Candidate candidate)
    {
        if (!newest.TryGetValue(key, out var other) || candidate.IsNewerThan(other))
        {
            newest[key] = candidate;
        }
    }

    /// <summary>A deleted object may own the content of a live blob: an earlier append, or a second list.</summary>
    private Candidate[] Choose(UInt128 key, Candidate newest) =>
        !_deleted.ContainsKey(newest.Write)
        && (newest.Mode == VersionMode.On || newest.CreatedAt > _appendedAt.GetValueOrDefault(key))
            ? [newest]
            : _needed.TryGetValue(key, out var needed) && needed.Mode != VersionMode.On ? [needed] : [];

    private static UInt128 HashOf(ObjectBlobMetadata root)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes(root.BucketName));
        hash.AppendData([0]);
        hash.AppendData(root.Key.Span);
        Span<byte> bytes = stackalloc byte[32];
        hash.GetHashAndReset(bytes);
        return System.Buffers.Binary.BinaryPrimitives.ReadUInt128LittleEndian(bytes);
    }

    private readonly record struct Candidate(
        DateTimeOffset ShownAt, DateTimeOffset CreatedAt, BlobId Blob, VersionMode Mode, Guid Write)
    {
        public bool IsNewerThan(in Candidate other)
        {
            int order = ShownAt.CompareTo(other.ShownAt);
            order = order != 0 ? order : CreatedAt.CompareTo(other.CreatedAt);
            return order != 0 ? order > 0 : Blob.Uuid.CompareTo(other.Blob.Uuid) > 0;
        }
    }
}

/// <summary>A blob that the deletion log knows, and that wins no key.</summary>
/// <param name="IsLive">Whether a lost name used it at the loss. Otherwise it was deleted.</param>
/// <param name="MayBeRow">False if an append may own its content, which the release of a row would delete.</param>
internal readonly record struct KeylessBlob(BlobId Id, bool IsLive, bool MayBeRow);
