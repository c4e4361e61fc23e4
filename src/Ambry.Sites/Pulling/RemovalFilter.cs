using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Pulling;

/// <summary>
/// Chooses the removals that may pass a peer's failed versions. A removal waits if a failed version may be the renamed
/// or copied form of the version that it removes, or a later version of its key. Used for one page.
/// </summary>
internal sealed class RemovalFilter(SiteServices services, SiteClient peer, FailureList failed)
{
    private readonly IReadOnlyList<FailedVersion> _listed = failed.Read();
    private readonly List<ObjectVersion> _missing = [];

    public async Task<SitePage> ApplyAsync(SitePage page, CancellationToken token)
    {
        VersionKey[] names = [.. _listed.Where(one => !one.IsDeletion).Select(one => one.Name)];
        while (names.Length > 0 && page.Entries.Count > 0)
        {
            var found = await peer.CallAsync(SiteCalls.Find, new FindRequest(names), token);
            _missing.AddRange(found.Entries.Select(one => SiteCodec.DecodeVersion(one.State)));
            names = names[Math.Max(1, found.Answered)..];
        }

        List<SiteEntry> passing = [];
        foreach (var entry in page.Entries)
        {
            if (await MayPassAsync(entry, token))
            {
                passing.Add(entry);
            }
        }

        return page with { Entries = passing };
    }

    /// <summary>The ETag of a copy differs if either object has parts or is encrypted.</summary>
    private static bool MayBeEqual(ObjectVersion one, ObjectVersion other) => one.SizeBytes == other.SizeBytes
        && (one.ETag == other.ETag || !HasPlainETag(one) || !HasPlainETag(other));

    private static bool HasPlainETag(ObjectVersion version) =>
        version.Parts.Count == 0 && version.Fields.Find(VersionFields.Encryption) is null;

    private async ValueTask<bool> MayPassAsync(SiteEntry entry, CancellationToken token)
    {
        var ofBucket = _listed.Where(one => one.Name.Bucket == entry.Bucket).ToList();
        if (failed.Unlisted?.ContainsKey(entry.Bucket.Name) == true
            || ofBucket.Exists(one => one.Name.Key.AsSpan().SequenceEqual(entry.Key))
            || await services.FindBucketAsync(entry.Bucket, token) is not { } bucket)
        {
            return false;
        }

        var key = new ObjectKey(entry.Key);
        var tombstone = entry.IsMarker ? null : SiteCodec.DecodeTombstone(entry.State);
        var local = await services.Sites.FindVersionAsync(bucket, key, tombstone?.Version ?? VersionRef.Null, token);

        // The peer may have renamed a later null version, which this site cannot compare.
        return local is not { IsDeleteMarker: false }
            || ((ofBucket.Count == 0 || local.Number == tombstone?.Number)
                && !_missing.Exists(one => !one.IsDeleteMarker && MayBeEqual(one, local)));
    }
}
