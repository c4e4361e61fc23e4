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

    /// <summary>Imported versions that stay although the source no longer has them.</summary>
    public int Extra { get; set; }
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

    public async ValueTask<KeyMark> FindMarkAsync(ObjectKey key, CancellationToken token) => pair.Fallback == default
        ? KeyMark.None
        : await services.Metadata.Imports.FindMarkAsync(pair.Here, key, pair.Fallback, token);

    public async Task MarkAsync(ObjectKey key, KeyMark mark, CancellationToken token) =>
        (await services.Metadata.Imports.MarkAsync(pair.Here, key, pair.Fallback, mark, token)).Require();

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

            if (listed.Count > KeyGroups.VersionsMax)
            {
                outcome.Missing.Add($"{key}: it has more than {KeyGroups.VersionsMax} versions");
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

    /// <summary>Removes an imported version that the source no longer has.</summary>
    public async Task RemoveAsync(ObjectKey key, ObjectVersion version, CancellationToken token) =>
        VersionCopier.Require(await services.Objects.ReviseAsync(pair.Here, key, pair.Fallback, version, null, token));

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
            if (!isWanted || state.IsOverwritten(version) || (hasArrived && !work.Refreshes))
            {
                continue;
            }

            try
            {
                await (hasArrived
                    ? RefreshAsync(version, state.Find(version)!, token)
                    : CopyAsync(version, numbers[at], state.Find(version), token));
                outcome.Copied += hasArrived ? 0 : 1;
            }
            catch (SourceException fault) when (fault.Fault == SourceFault.Changed && mayRetry)
            {
                return false;
            }
            catch (SourceException fault) when (fault.Fault != SourceFault.Unavailable)
            {
                (hasArrived ? outcome.Problems : outcome.Missing).Add($"{version}: {fault.Message}");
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

    private async Task CopyAsync(SourceVersion version, ulong number, ObjectVersion? same, CancellationToken token)
    {
        if (number == 0 || same is { IsNull: false })
        {
            throw SourceException.Refused("the versions that were imported earlier contradict the source's history");
        }

        await Versions.CopyAsync(version, number, same, token);
        services.Metrics.Copied(isDone: true);
    }

    /// <summary>A lock only gets stronger, because it may have been set here.</summary>
    private async Task RefreshAsync(SourceVersion version, ObjectVersion local, CancellationToken token)
    {
        if (version.IsMarker || !local.IsImported)
        {
            return;
        }

        (var tags, ObjectLock there) = await pair.Source.ReadLabelsAsync(pair.There, version, token);
        if (tags is not null && !tags.ToHashSet().SetEquals(local.Tags))
        {
            VersionCopier.Require(
                await services.Objects.ReviseAsync(pair.Here, version.Key, pair.Fallback, local, tags, token));
        }

        ObjectLock here = ObjectLock.Of(local);
        if (there.LegalHold == true && here.LegalHold != true)
        {
            await TightenAsync(new ObjectLock(LegalHold: true));
        }

        if (there.Retention is { } wanted && (here.Retention is not { } had
            || wanted.Until > had.Until || (wanted.IsCompliance && !had.IsCompliance && wanted.Until == had.Until)))
        {
            await TightenAsync(new ObjectLock(wanted));
        }

        async Task TightenAsync(ObjectLock change) => VersionCopier.Require(
            await services.Objects.TightenLockAsync(pair.Here, version.Key, local, change, token));
    }
}
