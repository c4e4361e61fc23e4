using Ambry.Import.Copying;
using Ambry.Import.Repair;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Metadata.Importing;
using Ambry.Metadata.Undo;
using Ambry.S3.Errors;

namespace Ambry.Import.Drives;

/// <summary>
/// Decides whether MinIO's files of a key may go. Each version must be here with equal bytes, tags and locks, or a
/// client must have changed or deleted a right copy of it here. Thread safe.
/// </summary>
/// <param name="copies">Whether the bucket's import is open, so that missing versions are copied first.</param>
internal sealed class KeyRelease(ImportServices services, KeyCopier copier, bool copies)
{
    private BucketPair Pair => copier.Pair;

    /// <summary>Returns the key or version and why it stays; null if the key may go.</summary>
    public async Task<string?> FindObjectionAsync(KeyGroup<SourceVersion> group, CancellationToken token)
    {
        (ObjectKey key, List<SourceVersion> listed) = group;
        if (listed.Find(version => version.Obstacle is not null) is { } unread)
        {
            return $"{unread}: {unread.Obstacle}";
        }

        if (listed.Count > KeyGroups.VersionsMax)
        {
            return $"{key}: it has more than {KeyGroups.VersionsMax} versions";
        }

        if (listed.Exists(IsRenumbered) && await services.Misreads.NeedsOriginalsAsync(token))
        {
            return $"{key}: the repair of a copy may need it; see 'ambryctl status'";
        }

        try
        {
            return (copies ? await CopyAsync(key, listed, token) : null) ?? await CompareAsync(key, listed, token);
        }
        catch (Exception fault) when (fault is S3Exception or SourceException { Fault: not SourceFault.Unavailable }
            or StoreException { ConcernsOneKey: true })
        {
            return $"{key}: {fault.Message.TrimEnd('.')}";
        }
    }

    private static bool IsRenumbered(SourceVersion version) =>
        version.Stored!.Copies.Any(copy => copy.Record.IsRenumbered);

    private static bool HasLabels(SourceLabels there, ObjectVersion local, Receipt? receipt)
    {
        (long tags, long retention) = (Receipt.OfTags(there.Tags ?? []), Receipt.OfRetention(there.Lock.Retention));
        ObjectLock here = ObjectLock.Of(local);
        return (tags == receipt?.Tags || tags == Receipt.OfTags(local.Tags))
            && (retention == receipt?.Retention || retention == Receipt.OfRetention(here.Retention))
            && (there.Lock.LegalHold != true || receipt?.IsHeld == true || here.LegalHold == true);
    }

    /// <summary>The comparer also gives receipts to the versions that a client replaced before they arrived.</summary>
    private async Task<string?> CopyAsync(ObjectKey key, List<SourceVersion> listed, CancellationToken token)
    {
        var comparer = new KeyComparer(services, copier, Pair.Import.SwitchedAt.GetValueOrDefault(Pair.Here.Name));
        return FirstOf(await copier.CopyAsync(key, listed, new KeyWork { Refreshes = true }, token))
            ?? FirstOf(await comparer.CompareAsync(key, new(listed, await copier.ListHereAsync(key, token)), token));

        string? FirstOf(KeyOutcome outcome) => outcome.Missing.Concat(outcome.Problems)
            .Concat(outcome.Differences.ExceptBy(Pair.Import.Waived, one => one.Waiver).Select(one => one.Line))
            .FirstOrDefault();
    }

    private async Task<string?> CompareAsync(ObjectKey key, List<SourceVersion> listed, CancellationToken token)
    {
        // Requests for an unmarked key would read its files while they vanish.
        if (copies && Pair.Fallback != default && await copier.FindMarkAsync(key, token) == KeyMark.None)
        {
            return $"{key}: it has not arrived";
        }

        var state = new KeyState(listed, await copier.ListHereAsync(key, token));
        foreach (SourceVersion version in listed)
        {
            if (await FindDifferenceAsync(state, version, token) is { } difference)
            {
                return $"{version}: {difference}";
            }
        }

        return null;
    }

    private async Task<string?> FindDifferenceAsync(KeyState state, SourceVersion version, CancellationToken token)
    {
        Receipt? receipt = await copier.Receipts.FindAsync(version.Key, version.Id, token);
        if (!state.HasArrived(version))
        {
            // No check recognises the wrong bytes in a copy in parts, which is how clients move a large object.
            return receipt?.Version != Receipt.OfVersion(version)
                    ? "it has no copy here, as after a conflict with a change here or after a lifecycle rule"
                : await IsMissedByUndoAsync(version, token)
                    ? "a client removed it and undo has no copy, so it stays for the time of 'ambryctl undo retain'"
                : receipt.IsFromServer || !IsRenumbered(version) ? null
                : receipt.Check == ContentCheck.WrongETag
                    ? "release 0.4.0 served wrong bytes of it until it was moved, changed or deleted here; "
                        + "see docs/operations/minio-repair.md"
                : receipt.Check == ContentCheck.Unknown && await IsOfEarlierMoveAsync(receipt, token)
                    ? "no check confirmed its copy before that was moved, changed or deleted here; "
                        + "see docs/operations/minio-repair.md"
                : null;
        }

        return version.IsMarker ? null
            : !HasLabels(version.Stored!.Record.ToLabels(Pair.There), state.Find(version)!, receipt)
                ? "its tags or lock differ"
            : await CompareContentAsync(version, state.Find(version)!, token);
    }

    /// <summary>A record may name a whole folder, in which other keys have rows.</summary>
    private async Task<bool> IsMissedByUndoAsync(SourceVersion version, CancellationToken token)
    {
        var key = new TrashRange(Pair.Here, version.Key.Bytes, IsKey: true);
        return version.Id is null && await MissedRemovals.ListAsync(services.Metadata, key, null, token) is [_, ..]
            && !await services.Metadata.Trash.WalkAsync(key, token)
                .AnyAsync(row => version.Matches(row.Version), token);
    }

    /// <summary>A version that a client replaced before its copy has the same receipt as an unchecked copy.</summary>
    private async Task<bool> IsOfEarlierMoveAsync(Receipt receipt, CancellationToken token) =>
        (await MisreadScope.FindAsync(services, token))?.HasIssued(receipt) == true;

    /// <summary>Both sides came from one decoder, so a digest or MinIO's second record must confirm it.</summary>
    private async Task<string?> CompareContentAsync(SourceVersion version, ObjectVersion local, CancellationToken token)
    {
        var (isEqual, check) = await new ContentComparer(services, copier).ReadBothAsync(version, local, token);
        bool isConfirmed = check is ContentCheck.Verified or ContentCheck.ChecksumOnly || !IsRenumbered(version);
        return !isEqual ? "its copy has other content"
            : isConfirmed ? null
            : "no digest confirms the order of its fragments";
    }
}
