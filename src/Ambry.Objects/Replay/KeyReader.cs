using Ambry.Metadata;
using Ambry.Objects.Consistency;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Replay;

/// <summary>The inputs of one key.</summary>
/// <param name="Versions">Those of the base, newest first.</param>
internal sealed record KeyInput(ObjectKey Key, List<ObjectVersion> Versions, List<ReplayBlob> Blobs);

/// <summary>A key's plan, with the versions that it adds.</summary>
/// <param name="Found">How many blobs of the base's versions were read, be they live or deleted.</param>
internal sealed record PlannedKey(
    ObjectKey Key,
    KeyBase Base,
    KeyPlan Plan,
    Dictionary<BlobId, RebuiltVersion> Made,
    HashSet<BlobId> Unreadable,
    int Found);

/// <summary>Reads the facts of a key, and lets <see cref="KeyReplay"/> decide. Changes nothing. Thread safe.</summary>
/// <param name="point">Null without a base.</param>
/// <param name="unlisted">The partitions that do not answer.</param>
internal sealed class KeyReader(
    IBlobRouter router,
    ShardedMetadataStore metadata,
    RestorePoint? point,
    ISet<PartitionId> unlisted,
    long etagBytesMax)
{
    private readonly VersionRebuilder _versions = new(router, etagBytesMax);

    /// <summary>Returns the blobs among these that the store uses for their key, or that were its garbage.</summary>
    public static async Task<HashSet<BlobId>> FindKnownAsync(
        IMetadataStore store, BucketRecord bucket, List<ReplayBlob> blobs, RestorePoint point, CancellationToken token)
    {
        var used = await store.ListReferencesAsync(bucket.Id, blobs[0].Key, token);
        ReplayRefusedException.ThrowIfAny(used.Error);
        return [.. used.Blobs, .. blobs.Select(blob => blob.Id).Where(point.Garbage.Contains)];
    }

    /// <param name="sharedParts">By the blob that they list.</param>
    public async Task<PlannedKey> PlanAsync(
        KeyInput input, KeyRules rules, ILookup<BlobId, ReferenceRelease> sharedParts, CancellationToken token)
    {
        var (known, found) = rules.BaseBucket is { } bucket
            ? await ReadBaseAsync(bucket, input, rules, token)
            : (new KeyBase([]), 0);
        known.References.UnionWith(input.Blobs.Select(blob => blob.Id).Concat(input.Versions.Select(one => one.Blob.Id))
            .SelectMany(blob => sharedParts[blob]).Select(part => new ReferenceKey(part.Blob, part.ReferenceId)));

        // Only the blobs that the plan adds are read. If one is unreadable, the key is decided again.
        Dictionary<BlobId, RebuiltVersion> made = [];
        HashSet<BlobId> unreadable = [];
        while (true)
        {
            var plan = KeyReplay.Decide(known, input.Blobs, unreadable, rules);
            int before = unreadable.Count;
            foreach (var entry in plan.Entries.Where(entry => entry.IsAdded && !made.ContainsKey(entry.Id)))
            {
                made[entry.Id] = await MakeAsync(entry.Id, token);
                if (made[entry.Id].Version is null)
                {
                    unreadable.Add(entry.Id);
                }
            }

            if (unreadable.Count == before)
            {
                return new PlannedKey(input.Key, known, plan, made, unreadable, found);
            }
        }
    }

    private async Task<(KeyBase Base, int Found)> ReadBaseAsync(
        BucketRecord bucket, KeyInput input, KeyRules rules, CancellationToken token)
    {
        var row = rules.BaseUndo is not null && input.Blobs.Exists(blob => blob.MayBeEarlier)
            ? await metadata.Trash.WalkAsync(new(bucket, input.Key.Bytes, IsKey: true), token)
                .FirstOrDefaultAsync(token)
            : null;
        var known = new KeyBase(input.Versions)
        {
            Known = input.Blobs.Count == 0 ? [] : await FindKnownAsync(metadata, bucket, input.Blobs, point!, token),
            RemovedAt = row?.Removal.At,
        };
        int found = 0;
        foreach (var version in input.Versions.Where(one => !one.IsDeleteMarker))
        {
            var state = await ProbeAsync(version, token);
            found += state is BlobState.Live or BlobState.Deleted ? 1 : 0;
            if (state is BlobState.Deleted or BlobState.Absent)
            {
                known.Missing[version.Blob.Id] = state == BlobState.Deleted;
            }

            if (rules.Log.IsNeeded(version.Blob.Id, version.ReferenceId))
            {
                known.References.UnionWith(
                    await metadata.Deletions.ListReferencesAsync(bucket, input.Key, version, token));
            }
        }

        return (known, found);
    }

    /// <summary>A deleted blob stays readable until its compaction, so its key would serve outdated content.</summary>
    private async Task<BlobState> ProbeAsync(ObjectVersion version, CancellationToken token)
    {
        var blob = version.Blob.Id;
        var error = unlisted.Contains(blob.Partition)
            ? RouterError.Unavailable
            : (await router.GetPropertiesAsync(blob, token)).Error;
        if (error != RouterError.NotFound)
        {
            return error == RouterError.None ? BlobState.Live : BlobState.Unknown;
        }

        var deleted = await router.GetPropertiesAsync(blob, ReadScope.IncludeDeleted, token);
        return deleted.Error == RouterError.None ? BlobState.Deleted : BlobState.Absent;
    }

    private async Task<RebuiltVersion> MakeAsync(BlobId blob, CancellationToken token)
    {
        var read = await router.GetPropertiesAsync(blob, token);
        if (read.Properties is not { } properties || !ObjectBlobMetadata.TryDecode(read.UserMetadata, out var root))
        {
            return default;
        }

        // A copy of a running store may have a list without its chunks, which must not replace an object of the base.
        // A rebuild gives it its key, and the check of keys then reports the loss.
        if (point is not null && blob.IsList && await BlobCheck.Unpaced(router)
            .CheckAsync(blob, properties.SizeBytes, token) is { Fault: MetadataFaultKind.PartMissing })
        {
            return default;
        }

        var made = await _versions.MakeAsync(blob, root!, properties, token);
        return made.Version is null
            ? made
            : made with { Version = made.Version with { Number = root!.ImportedNumber } };
    }

    private enum BlobState
    {
        Unknown,
        Live,
        Deleted,
        Absent,
    }
}
