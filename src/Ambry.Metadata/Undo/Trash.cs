using System.Runtime.CompilerServices;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Operations;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Undo;

/// <summary>
/// The deleted and overwritten versions that undo keeps, and the deleted buckets; see ADR 0121. A method throws
/// <see cref="IOException"/> if a shard is unavailable, and may then be repeated. Thread safe.
/// </summary>
public sealed class Trash
{
    private const int PageRows = 1024;

    /// <summary>The hour by which the last early release of rows had happened.</summary>
    private const string TrimmedSetting = "undo-trimmed";

    /// <summary>The time that the other gateways get to learn that undo is on.</summary>
    private static readonly TimeSpan SpreadTime = TimeSpan.FromSeconds(10);

    private readonly ShardSet _shards;
    private readonly TimeProvider _time;
    private readonly bool _isShared;
    private long _restoredRows;

    /// <param name="isShared">Whether other processes use the store.</param>
    internal Trash(ShardSet shards, TimeProvider time, bool isShared) =>
        (_shards, _time, _isShared) = (shards, time, isShared);

    /// <summary>As of the last <see cref="RefreshAsync"/>. Until then, this process keeps nothing.</summary>
    public UndoPolicy? Policy => _shards.Undo.Policy;

    public TrashTimeline Timeline => field ??= new(_shards, _time);

    /// <summary>The rows that this process has restored.</summary>
    public long RestoredRows => Interlocked.Read(ref _restoredRows);

    public async ValueTask<UndoPolicy?> RefreshAsync(CancellationToken token)
    {
        if (await _shards.Settings.FindAsync(UndoPolicy.SettingName, token) is { } setting)
        {
            _shards.Undo.Learn(setting);
        }

        return Policy;
    }

    /// <summary>Undo owes no earlier removal of the bucket.</summary>
    internal DateTimeOffset FindRetentionStart(BucketRecord bucket) =>
        _time.GetUtcNow() - (Policy?.RetentionOf(bucket) ?? TimeSpan.Zero);

    /// <summary>Whether no bucket was ever created.</summary>
    public async ValueTask<bool> IsStoreNewAsync(CancellationToken token) =>
        await GetAsync(_shards.All[0], StateKeys.NextBucket, token) is null;

    /// <summary>Stores the policy. Returns NotUpgraded if undo cannot begin yet; nothing has changed then.</summary>
    /// <param name="isOn">Null leaves a stored policy as it is, and else stores a paused one.</param>
    public async ValueTask<MetadataError> ConfigureAsync(
        bool? isOn, TimeSpan retention, TimeSpan? affordable, CancellationToken token)
    {
        if (isOn == true
            && await _shards.Settings.RaiseLevelAsync(CommandLevel.Undo, token) is not MetadataError.None and var cause)
        {
            return cause;
        }

        bool isNew = await IsStoreNewAsync(token);
        if (isOn == true && isNew)
        {
            // Otherwise the first removal of a version does this, and needs every replica to be up.
            await _shards.Undo.RaiseAsync(_shards.Settings, token);
        }

        var since = _time.GetUtcNow() + (_isShared && !isNew ? SpreadTime : TimeSpan.Zero);
        var error = await _shards.Settings.UpdateAsync(UndoPolicy.SettingName, Change, token);
        await RefreshAsync(token);
        return error;

        byte[] Change(Setting? stored)
        {
            var old = stored is null ? null : TrashCodec.Policy(stored.Value);
            var next = new UndoPolicy(isOn == true ? old?.Since ?? since : null, retention, affordable);
            return TrashCodec.Encode(isOn is null ? old ?? next : next);
        }
    }

    /// <summary>Returns the rows by key, and then newest first.</summary>
    public async IAsyncEnumerable<TrashRow> WalkAsync(
        TrashRange range, [EnumeratorCancellation] CancellationToken token)
    {
        var (bucket, prefix, isKey) = range;
        byte[] from = !range.AfterKey.IsEmpty && range.AfterKey.Span.SequenceCompareTo(prefix.Span) >= 0
            ? [.. TrashKeys.Row(bucket.Id, new(range.AfterKey), range.AfterId), 0]
            : TrashKeys.Begin(bucket.Id, prefix.Span);
        byte[] to = isKey ? TrashKeys.End(bucket.Id, prefix.Span) : TrashKeys.EndOfPrefix(bucket.Id, prefix.Span);
        IShard[] shards = isKey ? [_shards.ShardOf(bucket, new(prefix))] : [.. _shards.ShardsOf(bucket)];

        // All rows of a key are in one shard, so the merge needs only the keys. The cursors hold no resource.
        var cursors = new PriorityQueue<IAsyncEnumerator<TrashRow>, ObjectKey>();
        foreach (var shard in from.AsSpan().SequenceCompareTo(to) < 0 ? shards : [])
        {
            await AdvanceAsync(ScanAsync(shard, from, to, Math.Max(16, PageRows / 2 / shards.Length), token)
                .Select(row => TrashCodec.Row(row.Key.Span, row.Value!.Value))
                .Where(row => range.HasMarkers || !row.Version.IsDeleteMarker).GetAsyncEnumerator(token));
        }

        while (cursors.TryDequeue(out var cursor, out _))
        {
            yield return cursor.Current;
            await AdvanceAsync(cursor);
        }

        async ValueTask AdvanceAsync(IAsyncEnumerator<TrashRow> cursor)
        {
            if (await cursor.MoveNextAsync())
            {
                cursors.Enqueue(cursor, cursor.Current.Key);
            }
        }
    }

    /// <summary>Every version that was removed from the bucket after this time has a row, unless erased.</summary>
    public async ValueTask<DateTimeOffset> FindHorizonAsync(BucketRecord bucket, CancellationToken token)
    {
        var tallies = await ReadTalliesAsync(bucket, token);
        var since = (await RefreshAsync(token))?.Since ?? _time.GetUtcNow();
        return tallies.Select(tally => tally.Horizon).Append(since).Max();
    }

    /// <summary>
    /// The disks retain the content that undo did not keep, or released early. Returns the latest such removal that
    /// the bucket may have, and the end of its retention; null if that has passed.
    /// </summary>
    public async ValueTask<(DateTimeOffset Before, DateTimeOffset Until)?> FindRetainedAsync(
        BucketRecord bucket, CancellationToken token)
    {
        var horizon = await FindHorizonAsync(bucket, token);
        var (now, retention) = (_time.GetUtcNow(), Policy?.Retention ?? TimeSpan.Zero);
        var (before, deletedAt) = (Policy?.Since ?? now, Policy?.Since ?? now);
        if (await _shards.Settings.FindAsync(TrimmedSetting, token) is { } stored
            && new RecordReader(stored.Value.Span).Time() is var trimmedAt && trimmedAt > deletedAt)
        {
            (before, deletedAt) = (horizon < trimmedAt ? horizon : trimmedAt, trimmedAt);
        }

        return before > bucket.CreatedAt && deletedAt + retention > now && retention > TimeSpan.Zero
            ? (before, deletedAt + retention)
            : null;
    }

    /// <summary>Before this time, a key without a row may have had an object that was erased; null for none.</summary>
    public async ValueTask<DateTimeOffset?> FindErasedAsync(BucketRecord bucket, CancellationToken token) =>
        (await ReadTalliesAsync(bucket, token)).Max(tally => tally.Erased);

    public ValueTask<List<ShardTally>> ListTalliesAsync(int shard, CancellationToken token) =>
        ScanTableAsync(shard, StateKeys.TrashTallyTable, token)
            .Select(row => new ShardTally(shard, StateKeys.BucketOf(row.Key.Span), TrashCodec.Tally(row.Value)))
            .ToListAsync(token);

    /// <summary>In the order of their creation.</summary>
    public ValueTask<List<TrashedBucket>> ListBucketsAsync(CancellationToken token) =>
        ScanTableAsync(0, StateKeys.TrashedBucketTable, token)
            .Select(row => TrashCodec.Bucket(row.Value!.Value)).ToListAsync(token);

    /// <summary>Returns a deleted bucket with all its settings.</summary>
    public async ValueTask<TrashedBucket?> FindDeletedAsync(BucketId id, CancellationToken token) =>
        await GetAsync(_shards.All[0], TrashKeys.Settings(id), token) is { } stored ? TrashCodec.Bucket(stored) : null;

    /// <summary>Returns a bucket that exists, is being deleted or is kept; null if it is forgotten.</summary>
    public async ValueTask<BucketRecord?> FindBucketAsync(BucketId id, CancellationToken token) =>
        _shards.Buckets.Find(id) ?? _shards.Buckets.Deleting.FirstOrDefault(bucket => bucket.Id == id)
        ?? (await GetAsync(_shards.All[0], TrashKeys.Bucket(id), token) is { } stored
            ? TrashCodec.Bucket(stored).Record
            : null);

    /// <summary>
    /// Lets <see cref="IMetadataStore.AddReferenceAsync"/> take the row's version as a source. False if it is gone.
    /// </summary>
    public async ValueTask<bool> TryShareAsync(BucketRecord bucket, TrashRow row, CancellationToken token) =>
        await SubmitAsync(_shards.ShardOf(bucket, row.Key), new ShareTrashCommand(bucket.Id, row.Key, row.Id), token)
            is { Error: MetadataError.None };

    /// <inheritdoc cref="ReturnVersionCommand"/>
    /// <returns>NoSuchKey if the row is gone, and PreconditionFailed if the key is not as the caller saw it.</returns>
    public ValueTask<ObjectResult> ReturnAsync(
        BucketRecord bucket,
        TrashRow row,
        ReadOnlyMemory<byte> access,
        ObjectVersion? replaces,
        CancellationToken token) =>
        _shards.ChangeObjectAsync(
            bucket,
            row.Key,
            new ReturnVersionCommand(bucket.Id, row.Key, row.Id, access, replaces?.ReferenceId ?? Guid.Empty),
            token);

    /// <inheritdoc cref="InsertOldestCommand"/>
    public ValueTask<ObjectResult> InsertOldestAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, ObjectVersion? below, CancellationToken token) =>
        _shards.ChangeObjectAsync(bucket, key, new InsertOldestCommand(bucket.Id, key, version, below?.Number), token);

    /// <summary>Call it once the version of a row has a key again.</summary>
    public void NoteRestored() => Interlocked.Increment(ref _restoredRows);

    /// <summary>Releases a row now. Returns whether another reference may still hold its content.</summary>
    /// <param name="advancesHorizon">Whether moments before the row's removal can no longer be restored.</param>
    public async ValueTask<bool> EraseAsync(
        BucketRecord bucket, TrashRow row, bool advancesHorizon, CancellationToken token)
    {
        var now = _time.GetUtcNow();
        var horizon = !advancesHorizon ? DateTimeOffset.UnixEpoch : row.Removal.At < now ? row.Removal.At : now;
        var command = new EraseTrashCommand(bucket.Id, row.Key, row.Id, horizon);
        return await SubmitAsync(_shards.ShardOf(bucket, row.Key), command, token)
            is not { Error: MetadataError.None, Number: 0 };
    }

    /// <summary>Releases the oldest rows that were removed before a time, and returns their number.</summary>
    /// <param name="isEarly">The rows may be young, so the disks still retain their content for running reads.</param>
    public async ValueTask<long> SweepAsync(
        ShardTally tally, DateTimeOffset before, long rowsMax, bool isEarly, CancellationToken token)
    {
        if (isEarly)
        {
            await NoteTrimAsync(token);
        }

        long released = 0;
        for (bool isMore = true; isMore && released < rowsMax;)
        {
            int rows = (int)Math.Min(rowsMax - released, TrashCodec.SweptRowsMax);
            var command = new SweepTrashCommand(tally.Bucket, before, _time.GetUtcNow(), rows, isEarly);
            long done = (long)(await SubmitAsync(_shards.All[tally.Shard], command, token)).Number;
            (released, isMore) = (released + done, done == rows);
        }

        return released;
    }

    /// <summary>Removes a shard's empty tally of a deleted bucket. Shard 0 also removes the bucket's record.</summary>
    public async ValueTask ForgetAsync(int shard, BucketId bucket, CancellationToken token)
    {
        await _shards.Settings.UpdateAsync(MissedRemovals.SettingOf(bucket), _ => (byte[]?)null, token);
        await SubmitAsync(_shards.All[shard], new ForgetTrashCommand(bucket), token);
    }

    /// <summary>The sequence of the newest item that a shard's garbage queue has ever had.</summary>
    public async ValueTask<ulong> FindGarbageEndAsync(int shard, CancellationToken token) =>
        await GetAsync(_shards.All[shard], StateKeys.NextGarbage, token) is { } last ? StoredValues.Counter(last) : 0;

    private static async ValueTask<ReadOnlyMemory<byte>?> GetAsync(IShard shard, byte[] key, CancellationToken token) =>
        (await ShardSet.RequireAsync(shard, new GetQuery(null, key), token)).FirstValue;

    private static async IAsyncEnumerable<ShardRow> ScanAsync(
        IShard shard, byte[] from, byte[] to, int pageRows, [EnumeratorCancellation] CancellationToken token)
    {
        while (true)
        {
            var page = await ShardSet.RequireAsync(shard, new ScanQuery(null, from, to, pageRows), token);
            foreach (var row in page.Rows)
            {
                yield return row;
            }

            if (!page.IsTruncated)
            {
                yield break;
            }

            from = [.. page.Rows[^1].Key.Span, 0];
        }
    }

    /// <summary>A full disk must not stop the release. It pauses undo, which leaves the same evidence.</summary>
    private async ValueTask NoteTrimAsync(CancellationToken token)
    {
        var error = await _shards.Settings.UpdateAsync(TrimmedSetting, _ => EncodeNextHour(), token);
        if (error is not (MetadataError.None or MetadataError.Full))
        {
            throw new IOException($"The system shard of the metadata store takes no change: {error}.");
        }

        byte[] EncodeNextHour()
        {
            var writer = new RecordWriter();
            writer.Time(DateTimeOffset.UnixEpoch.AddHours((_time.GetUtcNow().ToUnixTimeSeconds() / 3600) + 1));
            return writer.Finish();
        }
    }

    private Task<TrashTally[]> ReadTalliesAsync(BucketRecord bucket, CancellationToken token) =>
        Task.WhenAll(_shards.ShardsOf(bucket)
            .Select(async shard => TrashCodec.Tally(await GetAsync(shard, TrashKeys.Tally(bucket.Id), token))));

    private IAsyncEnumerable<ShardRow> ScanTableAsync(int shard, byte table, CancellationToken token) =>
        ScanAsync(_shards.All[shard], [table], [(byte)(table + 1)], PageRows, token);

    private async ValueTask<CommandOutcome> SubmitAsync(IShard shard, Command command, CancellationToken token)
    {
        var outcome = await _shards.SubmitAsync(shard, command, token);
        return outcome.Error is MetadataError.None or MetadataError.NoSuchKey
            ? outcome
            : throw new IOException($"Shard {shard.Number} of the metadata store takes no change: {outcome.Error}.");
    }
}
