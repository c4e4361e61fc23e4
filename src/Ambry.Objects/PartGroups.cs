using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>
/// Keeps the part list of an appended object short, because every append writes that list again. A run of small parts
/// at its end moves into a <em>part group</em>, a nested composite that later lists reuse. Groups merge like the digits
/// of a binary counter, so an entry is written at most eight times in groups. No content is copied. Thread safe.
/// </summary>
internal sealed class PartGroups(IBlobRouter router)
{
    /// <summary>These entries take about as much as the other fixed costs of an append.</summary>
    private const int RunMin = 16;

    /// <summary>Bounds the list that one append writes, and that a ranged read fetches, to 36 KiB.</summary>
    private const int MergedMax = 1024;

    /// <summary>
    /// Returns an equivalent list, which ends with the new group if there is one. If the group cannot be written, the
    /// list stays as it is and the next append tries again.
    /// </summary>
    /// <param name="writer">The blob metadata of the append.</param>
    public async ValueTask<Grouped> GroupAsync(
        IReadOnlyList<BlobPart> parts, ObjectBlobMetadata writer, CancellationToken token)
    {
        var run = parts.Reverse().TakeWhile(part => !part.Id.IsList).Reverse().ToList();
        if (run.Count < RunMin)
        {
            return new Grouped(parts, null, []);
        }

        int kept = parts.Count - run.Count;
        var merged = new List<BlobId>();
        while (kept > 0 && await FindMembersAsync(parts[kept - 1].Id, token) is (RouterError.None, { } earlier)
            && earlier.Count <= run.Count && earlier.Count + run.Count <= MergedMax)
        {
            run.InsertRange(0, earlier);
            merged.Add(parts[--kept].Id);
        }

        var described = writer with { PartNumber = 1, IsPartGroup = true };
        var group = await router.StitchAsync(
            new PutBlobOptions(ObjectStore.Account, ObjectStore.Container, described.Encode()), run, token);
        return group.Error == RouterError.None
            ? new Grouped([.. parts.Take(kept), new BlobPart(group.Id, group.SizeBytes)], group.Id, merged)
            : new Grouped(parts, null, []);
    }

    /// <summary>Replaces each group of a list by its members.</summary>
    public async ValueTask<BlobPartsResult> ExpandAsync(IReadOnlyList<BlobPart> parts, CancellationToken token)
    {
        var expanded = new List<BlobPart>(parts.Count);
        foreach (var part in parts)
        {
            var (error, members) = await FindMembersAsync(part.Id, token);
            if (error != RouterError.None)
            {
                return new BlobPartsResult(error, []);
            }

            expanded.AddRange(members ?? [part]);
        }

        return new BlobPartsResult(RouterError.None, expanded);
    }

    /// <summary>
    /// Deletes the group that was written for a shared part, if there is one. The shared parts of later versions list
    /// that group too, but their references keep this shared part alive. Idempotent.
    /// </summary>
    /// <param name="writer">The reference id in the shared part's blob metadata.</param>
    public async ValueTask<RouterError> DeleteOfSharedPartAsync(BlobId sharedPart, Guid writer, CancellationToken token)
    {
        var list = await router.GetPartsAsync(sharedPart, ReadScope.IncludeDeleted, token);
        if (list.Parts is not [.., { Id: { Kind: BlobKind.Composite } last }])
        {
            return list.Error;
        }

        var read = await router.GetPropertiesAsync(last, ReadScope.IncludeDeleted, token);
        bool isOwn = ObjectBlobMetadata.TryDecode(read.UserMetadata, out var group)
            && group is { IsPartGroup: true } && group.ReferenceId == writer;
        return isOwn ? await router.DeleteAsync(last, DeleteScope.MetadataBlobOnly, token) : read.Error;
    }

    /// <summary>Null for a part that is no group. Any other nested composite lists chunks.</summary>
    private async ValueTask<(RouterError Error, IReadOnlyList<BlobPart>? Members)> FindMembersAsync(
        BlobId part, CancellationToken token)
    {
        if (part.Kind != BlobKind.Composite)
        {
            return (RouterError.None, null);
        }

        var list = await router.GetPartsAsync(part, ReadScope.IncludeDeleted, token);
        return (list.Error, list.Parts is [{ Id.Kind: BlobKind.Simple }, ..] ? list.Parts : null);
    }

    /// <param name="Group">The new group; null if the list is unchanged.</param>
    /// <param name="Merged">The groups that the new one replaces.</param>
    public sealed record Grouped(IReadOnlyList<BlobPart> Parts, BlobId? Group, IReadOnlyList<BlobId> Merged);
}
