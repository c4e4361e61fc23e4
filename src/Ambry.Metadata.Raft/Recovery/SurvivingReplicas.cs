using Ambry.Disks;
using Ambry.Log;
using Ambry.Metadata.Raft.Groups;
using Ambry.Metadata.Raft.Remote;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Metadata.Raft.Recovery;

/// <summary>
/// The replicas that remain of a metadata store without a majority. A restore takes the newest copy of each shard from
/// them or from a backup: docs/adr/0089-restore-from-survivors.md. Dispose closes their folders. One caller at a time.
/// </summary>
/// <param name="report">Prints a line for the operator.</param>
public sealed class SurvivingReplicas(
    MetadataOptions options, IIdSource ids, TimeProvider time, Func<string, Task> report) : IAsyncDisposable
{
    private readonly List<Survivor> _all = [];
    private readonly List<MemberComponents> _opened = [];
    private readonly List<RunningSurvivor> _frozen = [];
    private readonly Guid _id = ids.NextId();
    private IndexedBackup? _backup;
    private DateTimeOffset _bornAt = DateTimeOffset.UnixEpoch;

    /// <summary>Whether any shard has an intact copy.</summary>
    public bool HasCopies => ShardCount > 0;

    /// <summary>A replica that leads a shard; null if none does.</summary>
    public string? Leader => _all.Find(one => one.Shards.Exists(shard => shard.IsLeader))?.Name;

    /// <summary>The members according to the newest copy of each shard.</summary>
    public IEnumerable<DataNodeId> Members => Enumerable.Range(0, ShardCount).SelectMany(MembersOf).Distinct();

    private int ShardCount => _all.Find(one => one.Shards.Exists(shard => shard.IsIntact))?.Shards.Count ?? 0;

    /// <summary>Whether each shard has a leader, or is intact on a majority of its members.</summary>
    /// <param name="expected">The members of the system shard, as the disks have recorded them.</param>
    public bool HasMajority(IReadOnlyList<DataNodeId> expected) => HasCopies && Enumerable.Range(0, ShardCount)
        .All(shard => CanServe(shard) && (shard != 0 || IsLed(shard) || IsMajority(shard, expected)));

    /// <summary>Stops the shards that can still serve, or their later changes would be lost.</summary>
    /// <exception cref="MetadataRestoreException">A running member goes on.</exception>
    public async Task FreezeAsync(CancellationToken token)
    {
        foreach (var member in _all.OfType<RunningSurvivor>())
        {
            _frozen.Add(member);
            if (await member.TryFreezeAsync(new(_id, IsOn: true), token).ConfigureAwait(false) is not null)
            {
                continue;
            }

            if (Enumerable.Range(0, ShardCount).Any(CanServe))
            {
                throw new MetadataRestoreException($"{member.Name} does not stop its changes: it is busy, or runs an "
                    + "earlier release. Nothing was restored.");
            }

            _frozen.Remove(member);
        }

        await Task.WhenAll(_frozen.Select(member => member.SurveyAsync(token).AsTask())).ConfigureAwait(false);
        if (_frozen.Count > 0)
        {
            await report("the running machines refuse changes until the restored store starts.").ConfigureAwait(false);
        }
    }

    /// <summary>Keeps the running members frozen after Dispose, because the restore has succeeded.</summary>
    /// <exception cref="MetadataRestoreException">A member may have taken changes meanwhile.</exception>
    public async Task KeepFrozenAsync(CancellationToken token)
    {
        foreach (var member in _frozen)
        {
            if (await member.TryFreezeAsync(new(_id, IsOn: true), token).ConfigureAwait(false) != true)
            {
                throw new MetadataRestoreException(
                    $"{member.Name} stopped or restarted during the restore. Nothing was restored; run it again.");
            }
        }

        _frozen.Clear();
    }

    public bool HasAnswered(DataNodeId node) => _all.Exists(one => one.Node == node);

    /// <summary>Adds the folder of a stopped member.</summary>
    /// <param name="node">Null if the folder's member is not known.</param>
    /// <exception cref="IOException">The folder is in use or damaged, or holds no replica.</exception>
    public async Task AddAsync(IDisk disk, string folder, DataNodeId? node, CancellationToken token)
    {
        // Opening would create the missing parts.
        if (disk.ListFiles($"{folder}/raft").Count == 0 || disk.ListFiles($"{folder}/log").Count == 0)
        {
            throw new IOException("It has no Raft log.");
        }

        var setup = new MetadataNodeSetup
        {
            Disk = disk,
            Folder = folder,
            Options = options,
            Self = node ?? default,
            FirstMembers = [],
            Client = null!,
            Ids = ids,
            Time = time,
            Logs = NullLoggerFactory.Instance,
        };
        var member = new MemberComponents(setup, NullLogger.Instance);
        _opened.Add(member);
        await member.OpenAsync(token).ConfigureAwait(false);
        var survivor = new StoppedSurvivor($"{disk.Name}/{folder}", node, member);
        await survivor.SurveyAsync(token).ConfigureAwait(false);
        _all.Add(survivor);
    }

    /// <summary>Adds the nodes that answer as members.</summary>
    /// <exception cref="MetadataRestoreException">A member runs an earlier release.</exception>
    public async Task AddAsync(IMetadataClient client, IEnumerable<DataNodeId> nodes, CancellationToken token)
    {
        var reading = new SnapshotReading(
            MetadataSnapshots.Over(client, time), new SnapshotPullOptions(), ids, time, NullLogger.Instance);
        _all.AddRange((await Task.WhenAll(nodes.Select(AskAsync)).ConfigureAwait(false)).OfType<Survivor>());

        async Task<Survivor?> AskAsync(DataNodeId node)
        {
            try
            {
                var survivor = new RunningSurvivor(node, client, reading);
                await survivor.SurveyAsync(token).ConfigureAwait(false);
                return survivor;
            }
            catch (IOException fault) when (fault is not MetadataRestoreException)
            {
                return null;
            }
        }
    }

    /// <summary>Like <see cref="MetadataRestore.ToFolderAsync"/>. Reports the source of each shard.</summary>
    /// <param name="backup">Supplies the shards of which it has a newer state than every replica.</param>
    public async Task<RestoreSummary> RestoreAsync(
        IDisk disk, string folder, IndexedBackup? backup, MetadataRestoreOptions restore, CancellationToken token)
    {
        foreach (var one in _all.Where(one => CountUnusable(one) > 0))
        {
            await report($"{one.Name}: {CountUnusable(one)} of {one.Shards.Count} shards are "
                + "empty, still joining or damaged, and are passed over.").ConfigureAwait(false);
        }

        _backup = backup?.Header.ShardCount == ShardCount ? backup : null;
        return await MetadataRestore.RunAsync(disk, folder, ReadAsync, restore, time, NullLoggerFactory.Instance, token)
            .ConfigureAwait(false);

        ValueTask<RestoreSummary> ReadAsync(RestoreRun run) =>
            run.ReadAsync(ShardCount, (shard, staged) => StageAsync(shard, staged, token), token);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_frozen.Select(member => member.TryFreezeAsync(new(_id, IsOn: false), default)))
            .ConfigureAwait(false);
        foreach (var member in _opened)
        {
            await member.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Newest first, in the order of a Raft election.</summary>
    private IEnumerable<Survivor> CopiesOf(int shard) => _all
        .Where(one => one.Shards.Count == ShardCount && one.Shards[shard].IsIntact)
        .OrderByDescending(one => (one.Shards[shard].LastTerm, one.Shards[shard].LastIndex));

    private IReadOnlyList<DataNodeId> MembersOf(int shard) =>
        CopiesOf(shard).FirstOrDefault()?.Shards[shard].Members ?? [];

    /// <summary>Leaves out the shards that the node is no member of.</summary>
    private int CountUnusable(Survivor one) => one.Shards.Index().Take(ShardCount).Count(shard =>
        !shard.Item.IsIntact
        && (shard.Item.LastIndex > 0 || (one.Node is { } node && MembersOf(shard.Index).Contains(node))));

    private bool IsLed(int shard) => CopiesOf(shard).Any(one => one.Shards[shard].IsLeader);

    private bool CanServe(int shard) => IsLed(shard) || IsMajority(shard, MembersOf(shard));

    private bool IsMajority(int shard, IReadOnlyList<DataNodeId> members) =>
        2 * members.Count(node => CopiesOf(shard).Any(one => one.Node == node)) > members.Count;

    private async ValueTask StageAsync(int shard, StagedShard staged, CancellationToken token)
    {
        string? source = await CopyNewestAsync(shard, staged, token).ConfigureAwait(false);
        if (shard == 0 && source is not null
            && await staged.State.GetAsync(MetadataIdentityRecord.Key, token).ConfigureAwait(false) is { } stored)
        {
            // The indexes of another store, or of this one before a restore, cannot be compared.
            var identity = MetadataIdentityRecord.DecodeStored(stored);
            _backup = identity is not null && _backup?.Identity?.SharesHistoryWith(identity) == true ? _backup : null;
            _bornAt = identity?.BornAt ?? _bornAt;
        }

        if (_backup is { } backup && (source is null || backup.IndexOf(shard) > staged.State.AppliedIndex))
        {
            await staged.FillAsync(backup.ReadShardAsync(shard, token), backup.IndexOf(shard), token)
                .ConfigureAwait(false);
            (source, staged.IsFromBackup, staged.CompleteUntil) = ("the backup", true, backup.Header.CreatedAt);
        }
        else
        {
            staged.CompleteUntil = source is not null
                ? await staged.FindLastWriteAsync(_backup?.Header.CreatedAt ?? _bornAt, token).ConfigureAwait(false)
                : throw new MetadataRestoreException(
                    $"Shard {shard} has no intact replica and no backup. Start the machines that are down, restore a "
                    + "file with --file, or rebuild the keys with 'ambryctl mapping rebuild'. Nothing was restored.");
        }

        await report($"shard {shard}: from {source}, up to entry {staged.State.AppliedIndex}; "
            + FormattableString.Invariant($"changes after {staged.CompleteUntil:u} may be missing."))
            .ConfigureAwait(false);
    }

    /// <summary>Passes over a copy only for damage. After any other fault, a second run may still read it.</summary>
    private async ValueTask<string?> CopyNewestAsync(int shard, StagedShard staged, CancellationToken token)
    {
        foreach (var survivor in CopiesOf(shard))
        {
            try
            {
                await survivor.CopyAsync(shard, staged, token).ConfigureAwait(false);
                return survivor.Name;
            }
            catch (CorruptRecordException damage)
            {
                await report($"shard {shard}: {survivor.Name} is passed over. {damage.Message}").ConfigureAwait(false);
            }
        }

        return null;
    }
}
