using Ambry.Metadata.Operations;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Sites;

/// <summary>
/// Sends each change of a bucket or a shared setting to the group of sites if the store is in one, and else to the
/// store itself. It also gives the group the store's own buckets and settings. Thread safe.
/// </summary>
public sealed class ControlRouting : ISystemSettings
{
    private readonly ShardSet _shards;
    private readonly Func<CancellationToken, ValueTask> _catchUp;
    private volatile IControlChanges? _group;
    private volatile bool _isInGroup;

    internal ControlRouting(ShardSet shards, IControlChanges local, Func<CancellationToken, ValueTask> catchUp) =>
        (_shards, Local, _catchUp) = (shards, local, catchUp);

    /// <summary>Changes only this store.</summary>
    public IControlChanges Local { get; }

    /// <summary>Until this is called, the process refuses the shared changes of a store that is in a group.</summary>
    public void Use(IControlChanges group) => _group = group;

    public ValueTask<Setting?> FindAsync(string name, CancellationToken token) =>
        _shards.Settings.FindAsync(name, token);

    public ValueTask<SettingResult> PutAsync(
        string name, ReadOnlyMemory<byte> value, ulong? expectedVersion, CancellationToken token) =>
        ChangeAsync(name, value, expectedVersion, token);

    public ValueTask<SettingResult> DeleteAsync(string name, ulong? expectedVersion, CancellationToken token) =>
        ChangeAsync(name, value: null, expectedVersion, token);

    public ValueTask<IReadOnlyList<Setting>> ListAsync(string prefix, CancellationToken token) =>
        _shards.Settings.ListAsync(prefix, token);

    public IAsyncEnumerable<Setting> ScanAsync(string prefix, CancellationToken token) =>
        _shards.Settings.ScanAsync(prefix, token);

    public ValueTask<SettingChanges> WaitForChangeAsync(ulong since, CancellationToken token) =>
        _shards.Settings.WaitForChangeAsync(since, token);

    public ValueTask<(SettingChanges Changes, TimeSpan ValidFor)> ReadChangesAsync(
        ulong since, CancellationToken token) => _shards.Settings.ReadChangesAsync(since, token);

    /// <summary>The position of the newest change of a bucket or a setting that this process knows of.</summary>
    public ulong KnownPosition => _shards.Buckets.Changes.Position;

    /// <summary>The buckets with a <see cref="SharedNames.DeletionHold"/>, from this process's cache.</summary>
    public IEnumerable<BucketRecord> HeldBuckets =>
        _shards.Buckets.List().Where(bucket => bucket.HasSetting(SharedNames.DeletionHold));

    /// <summary>Returns the names that have changed after a position, up to the start of the call.</summary>
    /// <exception cref="IOException">The system shard is unavailable.</exception>
    public async ValueTask<ControlJournal> ReadJournalAsync(ulong since, CancellationToken token)
    {
        await _catchUp(token);
        var page = _shards.Buckets.Changes.Read(since);
        return new ControlJournal(
            page.Position,
            page.IsComplete,
            [.. page.Buckets.Select(bucket => bucket.Name)],
            [.. page.Settings.Select(setting => setting.Name)]);
    }

    /// <summary>The names of all buckets, also of those whose deletion may still fail.</summary>
    /// <exception cref="IOException">The system shard is unavailable.</exception>
    public async ValueTask<IReadOnlyList<string>> ListBucketNamesAsync(CancellationToken token)
    {
        await _catchUp(token);
        return [.. _shards.Buckets.Names];
    }

    /// <summary>Reads a bucket with all its settings, also one whose deletion may still fail.</summary>
    /// <exception cref="IOException">The system shard is unavailable.</exception>
    public async ValueTask<BucketRecord?> ReadBucketAsync(string name, CancellationToken token)
    {
        var page = await ShardSet.RequireAsync(_shards.All[0], new GetQuery(null, StateKeys.Bucket(name)), token);
        return page.FirstValue is { } stored ? StoredValues.Bucket(stored).Record : null;
    }

    /// <summary>
    /// Makes all shards refuse clients' writes, as after a restore whose number is above that of the state.
    /// </summary>
    /// <exception cref="IOException">A shard is unavailable. The system shard changes last.</exception>
    public async ValueTask RefuseWritesAsync(
        SiteState state, DateTimeOffset copiedAt, DateTimeOffset now, CancellationToken token)
    {
        var command = new JoinSiteCommand(state.Site, state.NextRestore(now), copiedAt);
        foreach (IShard shard in _shards.All.Reverse())
        {
            if (await _shards.ChangeAsync(shard, command, token) is not MetadataError.None and var error)
            {
                throw new IOException($"The metadata store cannot be changed now: {error}.");
            }
        }
    }

    /// <summary>Returns who makes a shared change, or else an error that means no effect.</summary>
    internal async ValueTask<(IControlChanges? Changes, MetadataError Error)> RouteAsync(CancellationToken token)
    {
        if (!_isInGroup)
        {
            var page = await _shards.All[0].ReadAsync(new GetQuery(null, StateKeys.Setting(SharedNames.Group)), token);
            if (page.FirstValue is null)
            {
                return (page.Error == MetadataError.None ? Local : null, page.Error);
            }

            _isInGroup = true;
        }

        return (_group, MetadataError.NoLeader);
    }

    private async ValueTask<SettingResult> ChangeAsync(
        string name, ReadOnlyMemory<byte>? value, ulong? expectedVersion, CancellationToken token)
    {
        bool isLocal = SharedNames.RankOf(name) < 0 || name == SharedNames.DefaultMasterKey;
        var (changes, error) = isLocal ? (Local, MetadataError.None) : await RouteAsync(token);
        return changes is null
            ? new SettingResult(error, 0)
            : await changes.ChangeSettingAsync(name, value, expectedVersion, token);
    }
}

/// <param name="IsComplete">False if the journal does not reach back that far; the lists are then empty.</param>
public sealed record ControlJournal(
    ulong Position, bool IsComplete, IReadOnlyList<string> Buckets, IReadOnlyList<string> Settings);
