using Ambry.Import.Sources;
using Ambry.Metadata;

namespace Ambry.Import.Copying;

/// <summary>
/// Lets the tags and the lock of a version that has arrived follow the source, unless they were changed here. A lock
/// that was changed here only gets stronger. The receipt is written last. Thread safe.
/// </summary>
internal sealed class LabelCopier(ImportServices services, BucketPair pair, BucketReceipts receipts)
{
    public async Task RefreshAsync(
        SourceVersion version, ObjectVersion local, KeyOutcome outcome, CancellationToken token)
    {
        SourceLabels? there = version.IsMarker ? null : await pair.Source.ReadLabelsAsync(pair.There, version, token);
        Receipt? stored = await receipts.FindAsync(version.Key, version.Id, token);
        Receipt receipt = stored?.Version == Receipt.OfVersion(version)
            ? stored with { Origin = Receipt.OfOrigin(pair.Origin) }
            : Assume(version, local, there?.Lock ?? default);
        if (there?.Tags is { } tags)
        {
            receipt = await FollowTagsAsync(version, local, tags, receipt, outcome, token);
        }

        if (there is not null && pair.There.HasLock)
        {
            receipt = await FollowLockAsync(version.Key, local, there.Lock, receipt, token);
        }

        if (receipt != stored)
        {
            await receipts.PutAsync(version.Key, version.Id, receipt, token);
        }
    }

    private static bool IsStronger(Retention? wanted, Retention? present) => wanted is { } next
        && (present is not { } had || (next.Until >= had.Until && (next.IsCompliance || !had.IsCompliance)));

    /// <summary>Without a receipt the tags count as the import's, and a lock only if the source has it too.</summary>
    private Receipt Assume(SourceVersion version, ObjectVersion local, ObjectLock there)
    {
        ObjectLock here = ObjectLock.Of(local);
        var shared = new ObjectLock(
            Receipt.OfRetention(here.Retention) == Receipt.OfRetention(there.Retention) ? here.Retention : null,
            here.LegalHold == true && there.LegalHold == true);
        return Receipt.Of(pair.Origin, version, new SourceLabels(local.Tags, shared), ContentCheck.Unknown);
    }

    private async Task<Receipt> FollowTagsAsync(
        SourceVersion version,
        ObjectVersion local,
        IReadOnlyList<KeyValuePair<string, string>> tags,
        Receipt receipt,
        KeyOutcome outcome,
        CancellationToken token)
    {
        long there = Receipt.OfTags(tags);
        if (tags.ToHashSet().SetEquals(local.Tags))
        {
            return receipt with { Tags = there };
        }

        if (Receipt.OfTags(local.Tags) == receipt.Tags || pair.Restores)
        {
            VersionCopier.Require(
                await services.Objects.ReviseAsync(pair.Here, version.Key, pair.Fallback, local, tags, token));
            return receipt with { Tags = there };
        }

        if (there == receipt.Tags)
        {
            outcome.Tallies.Add((ImportCounters.Kept, $"{version}: its tags were changed here, and stay"));
        }
        else
        {
            outcome.Differences.Add((Waivers.LocalChanges, $"{version}: its tags were changed here and at the source"));
        }

        return receipt;
    }

    private async Task<Receipt> FollowLockAsync(
        ObjectKey key, ObjectVersion local, ObjectLock there, Receipt receipt, CancellationToken token)
    {
        ObjectLock here = ObjectLock.Of(local);
        (bool isHeldHere, bool isHeldThere) = (here.LegalHold == true, there.LegalHold == true);
        if (isHeldThere != isHeldHere && (isHeldHere == receipt.IsHeld || (isHeldThere && pair.Restores)))
        {
            await SetAsync(new ObjectLock(LegalHold: isHeldThere));
            receipt = receipt with { IsHeld = isHeldThere };
        }
        else if (!isHeldThere)
        {
            receipt = receipt with { IsHeld = false };
        }

        (long present, long wanted) = (Receipt.OfRetention(here.Retention), Receipt.OfRetention(there.Retention));
        if (wanted != present && present == receipt.Retention)
        {
            await SetAsync(new ObjectLock(there.Retention));
            receipt = receipt with { Retention = wanted };
        }
        else if (wanted != present && (wanted != receipt.Retention || pair.Restores)
            && IsStronger(there.Retention, here.Retention))
        {
            await SetAsync(new ObjectLock(there.Retention));
        }

        return receipt;

        async Task SetAsync(ObjectLock change) =>
            VersionCopier.Require(await services.Objects.SetLockAsync(pair.Here, key, local, change, token));
    }
}
