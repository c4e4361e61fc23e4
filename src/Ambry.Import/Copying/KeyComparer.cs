using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Metadata.Importing;
using Ambry.Objects;

namespace Ambry.Import.Copying;

/// <summary>
/// Compares one key with its source by ids, order, sizes, ETags and times. It reads both sides again before it acts on
/// a difference, because the two listings are of different moments. Thread safe.
/// </summary>
/// <param name="switchedAt">When the bucket's fall-back began, if it has one.</param>
internal sealed class KeyComparer(ImportServices services, KeyCopier copier, DateTimeOffset switchedAt)
{
    /// <summary>Copies what is missing. A version that fails again gets its cause.</summary>
    public bool Repairs { get; init; }

    public bool Removes { get; init; }

    public bool ReadsContent { get; init; }

    /// <summary>Whether the source lacks versions because they have moved here. Those are never removed.</summary>
    public bool IsSourceFreed { get; init; }

    private BucketPair Pair => copier.Pair;

    public async Task<KeyOutcome> CompareAsync(ObjectKey key, KeyState state, CancellationToken token)
    {
        var outcome = new KeyOutcome();
        if (IsSourceFreed && state.Source is [] && Pair.Source.Own is not null)
        {
            return outcome;
        }

        if (!state.Source.All(state.HasArrived) || !state.IsInOrder || state.Extra.Any() || state.Expiry is not null)
        {
            var listed = await Pair.Source.ListKeyAsync(Pair.There, key, token);
            if (Repairs && listed.Count > 0)
            {
                outcome = await copier.CopyAsync(key, listed, new KeyWork(), token);
            }

            // A source that is being written may have changed once more.
            if (outcome.Copied > 0)
            {
                listed = await Pair.Source.ListKeyAsync(Pair.There, key, token);
            }

            state = new KeyState(listed, await copier.ListHereAsync(key, token));
            await JudgeAsync(key, state, outcome, token);
        }

        await JudgeCoverAsync(state, outcome, token);
        var contents = new ContentComparer(services, copier) { Repairs = Repairs, ReadsAll = ReadsContent };
        foreach (SourceVersion version in state.Source.Where(one => !one.IsMarker && state.HasArrived(one)))
        {
            await contents.CompareAsync(version, state.Find(version)!, outcome, token);
        }

        return outcome;
    }

    private async Task JudgeAsync(ObjectKey key, KeyState state, KeyOutcome outcome, CancellationToken token)
    {
        bool isChanged = await copier.FindMarkAsync(key, token) == KeyMark.Changed;
        bool isExplained = outcome.Missing.Count > 0;
        foreach (SourceVersion version in state.Source.Where(version => !state.HasArrived(version)))
        {
            if (Pair.Fallback != default && (isChanged || state.IsOverwritten(version)))
            {
                await JudgeChangedAsync(version, state.Find(version), outcome, token);
            }
            else if (await copier.FindLocalChangeAsync(state, version, token) is { } change)
            {
                outcome.Differences.Add((Waivers.LocalChanges, $"{version}: {change}"));
            }
            else if (!isExplained)
            {
                outcome.Missing.Add($"{version}: it has not arrived");
            }
        }

        if (!state.IsInOrder)
        {
            outcome.Problems.Add($"{key}: its versions have another order here");
        }

        if (state is { Expiry: not null, Source: [{ IsMarker: false }, ..] } && !isChanged && outcome.Missing is [])
        {
            outcome.Problems.Add($"{key}: a lifecycle rule has deleted it here, and the source still has it");
        }

        // A version that did not arrive may be the only successor of another, and one that is not shown may exist.
        bool isShownWhole = !Pair.There.DeniesVersions
            && (Pair.There.ShowsDrives || !state.Source.Any(version => version.IsHidden));
        bool removes = Removes && !isChanged && outcome.Missing is [] && isShownWhole;
        if (!IsSourceFreed)
        {
            await JudgeExtraAsync(key, state, removes, outcome, token);
        }
    }

    /// <summary>Judges a version that a client has deleted or overwritten during the fall-back.</summary>
    private async Task JudgeChangedAsync(
        SourceVersion version, ObjectVersion? here, KeyOutcome outcome, CancellationToken token)
    {
        if (await copier.Receipts.HadArrivedAsync(version, token))
        {
            return;
        }

        // The write here may be older than the fall-back, as after a return to the source.
        if (version.LastModified > switchedAt
            || (here is { IsImported: false } && version.LastModified > here.LastModified))
        {
            outcome.Differences.Add(
                (Waivers.LocalChanges, $"{version}: it was written at the source after the switch, and changed here"));
            return;
        }

        // The key's mark ends with the fall-back, and a later import must not bring the version either.
        var receipt = Receipt.Of(Pair.Origin, version, labels: null, ContentCheck.Unknown);
        await copier.Receipts.PutAsync(version.Key, version.Id, receipt, token);
    }

    /// <summary>A write here may hide the source's current version only if its client could know that.</summary>
    private async Task JudgeCoverAsync(KeyState state, KeyOutcome outcome, CancellationToken token)
    {
        if (state is not { Cover: { } cover, Source: [var newest, ..] })
        {
            return;
        }

        // The receipt knows the order of the two where it can, because the source has a clock of its own.
        bool hasSwitched = Pair.Fallback != default && cover.LastModified >= switchedAt;
        Receipt? receipt = await copier.Receipts.FindAsync(newest.Key, newest.Id, token);
        if (newest.LastModified > cover.LastModified || (!hasSwitched && receipt?.IsCovered == true))
        {
            string what = $"{(cover.IsDeleteMarker ? "delete marker" : "version")} {VersionIds.Format(cover)}";
            outcome.Differences.Add(
                (Waivers.LocalChanges, $"{newest}: it is current at the source, and the {what} hides it here"));
        }
        else if (!hasSwitched)
        {
            outcome.Tallies.Add((ImportCounters.Kept, $"{newest.Key}: a later write here stays current"));
        }
    }

    private async Task JudgeExtraAsync(
        ObjectKey key, KeyState state, bool removes, KeyOutcome outcome, CancellationToken token)
    {
        // The oldest goes first, so that no removed version becomes current in between.
        foreach (ObjectVersion version in state.Extra.Reverse())
        {
            try
            {
                if (await copier.Receipts.IsForeignAsync(key, version, token))
                {
                    if (state.Source.Count > 0)
                    {
                        outcome.Differences.Add((Waivers.LocalChanges, $"{key}: another source has this key too"));
                        return;
                    }
                }
                else if (removes)
                {
                    await copier.RemoveAsync(key, version, token);
                }
                else
                {
                    string name = version.IsNull ? $"{key}" : $"{key} (version {version.SourceId})";
                    outcome.Tallies.Add((ImportCounters.Extra, $"{name}: the source no longer shows it"));
                }
            }
            catch (SourceException fault)
            {
                outcome.Problems.Add($"{key} (version {VersionIds.Format(version)}) stays: {fault.Message}");
            }
        }

        if (removes && state.Expiry is not null && await copier.ListHereAsync(key, token) is [_])
        {
            await copier.RemoveExpiryAsync(key, state, token);
        }
    }
}
