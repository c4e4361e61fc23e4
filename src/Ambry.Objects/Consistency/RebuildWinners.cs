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
    private readonly Dictionary<Guid, BlobId> _deleted = [];

    /// <summary>The blobs of deleted objects, which win no key.</summary>
    public IEnumerable<BlobId> Deleted => _deleted.Values;

    /// <summary>Oldest first, which is the order of a key's versions.</summary>
    public IEnumerable<BlobId> Blobs => _newest.SelectMany(one => Choose(one.Key.Key, one.Value))
        .OrderBy(candidate => (candidate.ShownAt, candidate.CreatedAt))
        .Select(candidate => candidate.Blob);

    /// <summary>
    /// Keeps the newest blob by the object's modification time, then creation time, then id, regardless of scan order.
    /// </summary>
    /// <param name="keepsVersions">Every version written with versioning enabled wins by itself.</param>
    /// <returns>The versioning mode under which the losing blob was written; null if there was no loser.</returns>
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
        if (deletions.Find(blob) is not null)
        {
            _deleted[version] = blob;
            if (root.IsAppended && createdAt > _appendedAt.GetValueOrDefault(name.Key))
            {
                _appendedAt[name.Key] = createdAt;
            }

            return null;
        }

        if (deletions.IsNeeded(blob, root.ReferenceId)
            && (!_needed.TryGetValue(name.Key, out var other) || candidate.IsNewerThan(other)))
        {
            _needed[name.Key] = candidate;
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

        if (!candidate.IsNewerThan(best))
        {
            return candidate.Mode;
        }

        _newest[name] = candidate;
        return best.Mode;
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
