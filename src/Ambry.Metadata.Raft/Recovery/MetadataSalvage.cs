using Ambry.Disks;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage;
using Ambry.Metadata.Storage.Engine;
using Ambry.Metadata.Storage.Snapshots;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Metadata.Raft.Recovery;

/// <summary>
/// Restores a metadata store from folders whose files were copied at different moments, and only reads those. The
/// rules: docs/adr/0149-salvage-keeps-every-intact-record.md. Used once.
/// </summary>
/// <param name="disks">Each has a folder of a single process or of a Raft member.</param>
/// <param name="report">Prints a line for the operator.</param>
public sealed class MetadataSalvage(
    IReadOnlyList<IDisk> disks, string source, TimeProvider time, Func<string, Task> report)
{
    private readonly List<CopiedLog> _logs = [];
    private IndexedBackup? _backup;
    private DateTimeOffset _bornAt = DateTimeOffset.UnixEpoch;
    private BucketId? _lastBucket;
    private bool _lacksIdentity;
    private bool _isMerged;

    /// <summary>Receives the number of each shard when its work begins, and the number of shards.</summary>
    public Action<int, int>? Progress { get; init; }

    /// <summary>The versions that <see cref="MetadataRestoreOptions.Amend"/> adds have numbers above this.</summary>
    public ulong LastNumber { get; private set; }

    /// <summary>Like <see cref="MetadataRestore.ToFolderAsync"/>.</summary>
    /// <param name="backup">The newest one; it is used if it belongs to this store and helps.</param>
    public async Task<RestoreSummary> RunAsync(
        IDisk disk, string folder, IndexedBackup? backup, MetadataRestoreOptions options, CancellationToken token)
    {
        int shardCount = await CountShardsAsync(token).ConfigureAwait(false);
        foreach (IDisk one in disks)
        {
            _logs.Add(await CopiedLog.ReadAsync(one, $"{source}/log", shardCount, token).ConfigureAwait(false));
        }

        _backup = backup?.Header.ShardCount == shardCount ? backup : null;
        var amended = options with { Amend = (store, point) => AmendAsync(options, store, point, token) };
        return await MetadataRestore.RunAsync(disk, folder, ReadAsync, amended, time, NullLoggerFactory.Instance, token)
            .ConfigureAwait(false);

        async ValueTask<RestoreSummary> ReadAsync(RestoreRun run)
        {
            var summary = await run.ReadAsync(shardCount, StageNextAsync, token).ConfigureAwait(false);
            LastNumber = ((ulong)(summary.NewestIndex + 1) << 16) - 1;
            return summary;
        }

        ValueTask StageNextAsync(int shard, StagedShard staged)
        {
            Progress?.Invoke(shard, shardCount);
            return StageAsync(
                shard, staged, () => new StagedShard(disk, $"{folder}/merged", time, NullLogger.Instance), token);
        }
    }

    private async Task AmendAsync(
        MetadataRestoreOptions options, ShardedMetadataStore store, RestorePoint point, CancellationToken token)
    {
        // Copies may have lost their references, so no operator may give the blobs up as garbage.
        if (_isMerged
            && await store.MarkRebuiltAsync(token).ConfigureAwait(false) is not MetadataError.None and var error)
        {
            throw new IOException($"The salvaged store takes no changes: {error}.");
        }

        point = point with
        {
            BornAt = _lacksIdentity || point.ShardTimes.Contains(DateTimeOffset.UnixEpoch)
                ? DateTimeOffset.UnixEpoch
                : point.BornAt,
            LastBucket = _lastBucket ?? point.LastBucket,
        };
        await (options.Amend?.Invoke(store, point) ?? Task.CompletedTask).ConfigureAwait(false);
    }

    private async Task<int> CountShardsAsync(CancellationToken token)
    {
        int count = 0;
        foreach (IDisk disk in disks)
        {
            int own = await MetadataManifest.FindShardCountAsync(disk, source, token).ConfigureAwait(false);
            count = Math.Max(count, own);
        }

        return count > 0 ? count : throw new MetadataRestoreException($"The folder '{source}' has no shards.");
    }

    private async ValueTask StageAsync(
        int shard, StagedShard staged, Func<StagedShard> scratch, CancellationToken token)
    {
        var made = await BuildAsync(shard, staged, shard == 0 ? null : _backup, scratch, token).ConfigureAwait(false);
        if (shard == 0)
        {
            // The indexes of another store, or of this one before a restore, cannot be compared.
            var stored = await staged.State.GetAsync(MetadataIdentityRecord.Key, token).ConfigureAwait(false);
            var identity = stored is { } value ? MetadataIdentityRecord.DecodeStored(value) : _backup?.Identity;
            _backup = identity is not null && _backup?.Identity?.SharesHistoryWith(identity) == true ? _backup : null;
            (_bornAt, _lacksIdentity) = (identity?.BornAt ?? _bornAt, stored is null && _backup is null);
            made = _backup is null ? made : await BuildAsync(0, staged, _backup, scratch, token).ConfigureAwait(false);
            _lastBucket = made.IsMerged ? made.LastBucketBefore : null;
        }

        // The search for later objects begins at this time, so it must cover every key that may be missing.
        var backedUpAt = _backup?.Header.CreatedAt;
        staged.CompleteUntil = made.IsMerged ? backedUpAt ?? DateTimeOffset.UnixEpoch
            : made.IsProven ? await staged.FindLastWriteAsync(backedUpAt ?? _bornAt, token).ConfigureAwait(false)
            : staged.State.AppliedIndex > 0 ? DateTimeOffset.UnixEpoch
            : _bornAt;
        _isMerged |= made.IsMerged;
        if (Describe(shard, made, staged) is { } warning)
        {
            await report($"warning: shard {shard}: {warning}").ConfigureAwait(false);
        }
    }

    /// <summary>Returns null for a shard that has every entry of the logs.</summary>
    private string? Describe(int shard, ShardSalvage made, StagedShard staged)
    {
        const string Parts = "Copies, renames, delete markers, tags, ACLs, locks, users and settings";
        long end = _logs.Max(log => log.EndOf(shard));
        string since = staged.CompleteUntil == DateTimeOffset.UnixEpoch
            ? ""
            : FormattableString.Invariant($" from after {staged.CompleteUntil:u}");
        return made switch
        {
            { IsMerged: true } => "its file is torn or damaged, and only its intact leaves are kept. "
                + $"{Parts}{since} may be missing, and deleted keys may be back. Its incomplete uploads are lost.",
            _ when staged.State.AppliedIndex < end || _logs.TrueForAll(log => log.IsMissing) =>
                $"{made.Source} reaches entry {staged.State.AppliedIndex}, and later ones are lost. "
                + $"{Parts}{since} may be missing.",
            { IsProven: false } when staged.State.AppliedIndex > 0 =>
                $"an earlier release wrote {made.Source}, so a torn copy cannot be recognised. {Parts} may be missing.",
            _ => null,
        };
    }

    private async ValueTask<ShardSalvage> BuildAsync(
        int shard, StagedShard staged, IndexedBackup? backup, Func<StagedShard> scratch, CancellationToken token)
    {
        List<ShardCopy> files = [];
        try
        {
            // A member that received a snapshot has the state in a subfolder.
            string top = RestoreFolder.ShardFolder(source, shard);
            foreach (var (disk, folder) in disks.SelectMany(
                disk => disk.ListDirectories(top).Select(name => $"{top}/{name}").Append(top),
                (disk, folder) => (disk, folder)))
            {
                if (await ShardCopy.OpenAsync(disk, folder, token).ConfigureAwait(false) is { } file)
                {
                    files.Add(file);
                }
            }

            var salvage = new ShardSalvage(shard, files, _logs, backup, scratch);
            await salvage.RunAsync(staged, token).ConfigureAwait(false);
            return salvage;
        }
        finally
        {
            foreach (var file in files)
            {
                await file.DisposeAsync().ConfigureAwait(false);
            }
        }
    }
}
