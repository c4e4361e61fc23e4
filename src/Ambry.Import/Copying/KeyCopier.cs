using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Metadata.Importing;

namespace Ambry.Import.Copying;

/// <summary>What a pass does with a key.</summary>
internal sealed record KeyWork
{
    /// <summary>
    /// The id of the one version to copy besides the newest. Null copies all, and marks the key as arrived.
    /// </summary>
    public string? Only { get; init; }

    /// <summary>Also brings the tags and locks of the versions that have arrived up to date.</summary>
    public bool Refreshes { get; init; }
}

/// <summary>The outcome of the work on one key. Not thread safe.</summary>
internal sealed class KeyOutcome
{
    public int Copied { get; set; }

    /// <summary>The versions that are not here, each with the cause.</summary>
    public List<string> Missing { get; } = [];

    /// <summary>Other differences.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>For <see cref="IImportReport.Differ"/>.</summary>
    public List<(string Waiver, string Line)> Differences { get; } = [];

    /// <summary>For <see cref="IImportReport.Tally"/>.</summary>
    public List<(string Counter, string Line)> Tallies { get; } = [];

    /// <summary>Whether a version is missing because of <see cref="SourceFault.Damaged"/>.</summary>
    public bool IsDamaged { get; set; }
}

/// <summary>
/// Brings one key in line with its source. Versions arrive newest first, so that a key never shows an older version as
/// its current one. Several copiers may work on the same key. A source that is away and a failure of this store
/// throw. Thread safe.
/// </summary>
internal sealed class KeyCopier(ImportServices services, BucketPair pair)
{
    /// <summary>For a key that changes on either side while it is copied.</summary>
    private const int AttemptsMax = 4;

    public BucketPair Pair => pair;

    public VersionCopier Versions { get; } = new(services, pair);

    public BucketReceipts Receipts { get; } = new(services.Metadata.Imports.Receipts, pair);

    public async ValueTask<KeyMark> FindMarkAsync(ObjectKey key, CancellationToken token) => pair.Fallback == default
        ? KeyMark.None
        : await services.Metadata.Imports.FindMarkAsync(pair.Here, key, pair.Fallback, token);

    public async Task MarkAsync(ObjectKey key, KeyMark mark, CancellationToken token)
    {
        (await services.Metadata.Imports.MarkAsync(pair.Here, key, pair.Fallback, mark, token)).Require();
        pair.Source.Own?.Room.NoteChange();
    }

    /// <summary>The current version here, which may be a delete marker; null if the key has none.</summary>
    public async Task<ObjectVersion?> FindCurrentAsync(ObjectKey key, CancellationToken token)
    {
        ObjectResult found = await services.Metadata.FindObjectAsync(pair.Here, key, token);
        (found.Error == MetadataError.NoSuchKey ? MetadataError.None : found.Error).Require();
        return found.Version;
    }

    public async Task<IReadOnlyList<ObjectVersion>> ListHereAsync(ObjectKey key, CancellationToken token) =>
        await FindCurrentAsync(key, token) is not { } current ? []
        : current.IsNull && pair.Here.Versioning == VersioningMode.Off ? [current]
        : await services.Store.ListKeyAsync(pair.Here, key, token);

    /// <param name="listed">The key's versions at the source, newest first.</param>
    public async Task<KeyOutcome> CopyAsync(
        ObjectKey key, IReadOnlyList<SourceVersion> listed, KeyWork work, CancellationToken token)
    {
        var outcome = new KeyOutcome();
        for (int attempt = 1; ; attempt++)
        {
            var state = new KeyState(listed, await ListHereAsync(key, token));
            KeyMark mark = await FindMarkAsync(key, token);
            if (mark == KeyMark.Changed)
            {
                return outcome;
            }

            if (CopyRules.FindRefusal(key, listed) is { } refusal)
            {
                outcome.Missing.Add(refusal);
                return outcome;
            }

            // A null marker has the place of the source's null version. Any other hides outdated versions meanwhile.
            bool isInTheWay = state.Expiry is { IsNull: true } && listed.Any(version => version.Id is null);
            if (isInTheWay)
            {
                await RemoveExpiryAsync(key, state, token);
            }

            if (await TryCopyAsync(state, work, outcome, mayRetry: attempt < AttemptsMax, token))
            {
                if (!isInTheWay && listed.Count > 0 && outcome.Missing is [])
                {
                    await RemoveExpiryAsync(key, state, token);
                }

                if (pair.Fallback != default && mark == KeyMark.None && work.Only is null
                    && outcome is { Missing: [], Problems: [] })
                {
                    await MarkAsync(key, KeyMark.Arrived, token);
                }

                return outcome;
            }

            outcome = new KeyOutcome { Copied = outcome.Copied };
            listed = await pair.Source.ListKeyAsync(pair.There, key, token);
        }
    }

    /// <summary>Removes an imported version, so that it may arrive again.</summary>
    public async Task RemoveAsync(ObjectKey key, ObjectVersion version, CancellationToken token)
    {
        await Receipts.PutAsync(key, version.SourceId, receipt: null, token);
        VersionCopier.Require(await services.Objects.ReviseAsync(pair.Here, key, pair.Fallback, version, null, token));
    }

    /// <summary>Returns why a version that is not here must not be copied; null if it may.</summary>
    public async Task<string?> FindLocalChangeAsync(KeyState state, SourceVersion version, CancellationToken token) =>
        state.Find(version) switch
        {
            null when !pair.Restores && await Receipts.HadArrivedAsync(version, token) =>
                "it had arrived, and was deleted here; --restore brings it back",
            { IsImported: true } other when await Receipts.IsForeignAsync(version.Key, other, token) =>
                "an object of another source has this key here, and stays",
            _ when state.IsOverwritten(version) => "another object was written here under this key, and stays",
            _ => null,
        };

    /// <summary>The rules wait during the import, and then judge the key with the source's present versions.</summary>
    public async Task RemoveExpiryAsync(ObjectKey key, KeyState state, CancellationToken token)
    {
        if (state.Expiry is { } marker)
        {
            (await services.Metadata.Imports.RemoveExpiryAsync(pair.Here, key, marker, token)).Require();
        }
    }

    /// <summary>Returns false if the key must be read again.</summary>
    private async Task<bool> TryCopyAsync(
        KeyState state, KeyWork work, KeyOutcome outcome, bool mayRetry, CancellationToken token)
    {
        ulong[] numbers = state.AssignNumbers();
        foreach ((int at, SourceVersion version) in state.Source.Index())
        {
            bool hasArrived = state.HasArrived(version);
            bool isWanted = at == 0 || work.Only is null || work.Only == KeyState.IdOf(version);
            if (!isWanted || state.IsOverwritten(version)
                || (hasArrived && !(work.Refreshes && version.Saved is null)))
            {
                continue;
            }

            try
            {
                if (!hasArrived && await FindLocalChangeAsync(state, version, token) is null)
                {
                    await CopyAsync(state, at, numbers[at], token);
                    outcome.Copied++;
                }
                else if (hasArrived && state.Find(version) is { IsImported: true } local)
                {
                    await new LabelCopier(services, pair, Receipts).RefreshAsync(version, local, outcome, token);
                }
            }
            catch (SourceException fault) when (fault.Fault == SourceFault.Changed && mayRetry)
            {
                return false;
            }
            catch (SourceException fault) when (fault.Fault != SourceFault.Unavailable)
            {
                (hasArrived ? outcome.Problems : outcome.Missing).Add($"{version}: {fault.Message}");
                outcome.IsDamaged |= fault.Fault == SourceFault.Damaged;
                if (!hasArrived)
                {
                    services.Metrics.Copied(isDone: false);
                }

                if (!hasArrived && at == 0)
                {
                    break;
                }
            }
        }

        return true;
    }

    private async Task CopyAsync(KeyState state, int at, ulong number, CancellationToken token)
    {
        SourceVersion version = state.Source[at];
        ObjectVersion? same = state.Find(version);
        if (number == 0 || same is { IsNull: false })
        {
            throw SourceException.Refused("the versions that were imported earlier contradict the source's history");
        }

        if (version.Saved is not null)
        {
            // A backup never changes, so no later run needs a receipt.
            await Versions.CopySavedAsync(version, token);
            return;
        }

        Receipt receipt = await Versions.CopyAsync(version, number, same, token);
        bool isCovered = at == 0 && state.Local is [{ IsImported: false } top, ..]
            && (top.IsDeleteMarker || state.Local[^1].IsImported);
        receipt = receipt with { IsCovered = isCovered };
        await Receipts.PutAsync(version.Key, version.Id, receipt, CancellationToken.None);
        services.Metrics.Copied(isDone: true);
    }
}
