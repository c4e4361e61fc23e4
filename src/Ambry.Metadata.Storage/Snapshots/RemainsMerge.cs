using System.Buffers.Binary;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Engine;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>
/// Adds the rows of a torn file to an older state of its shard: versions, references, buckets and settings. A row never
/// replaces a newer one, and a missing row removes nothing. Used once.
/// </summary>
/// <param name="replayedAfter">The caller replays the log after this index, which adds the later versions.</param>
internal sealed class RemainsMerge(IShardState state, long? replayedAfter)
{
    private const int VersionBits = 16;

    /// <summary>The numbers of imported versions and the stamps of sites begin above this index.</summary>
    private const long IndexMax = 1L << 40;

    private readonly ReferenceRepair _repair = new([state], state.AppliedIndex);

    /// <summary>The highest log index in the number of a version that was added.</summary>
    public long NewestIndex { get; private set; }

    public async ValueTask RunAsync(ShardRemains remains, CancellationToken token)
    {
        await DropUploadsAsync(token).ConfigureAwait(false);
        foreach (var rows in remains.ReadRows())
        {
            var context = await ReferenceRepair.BeginAsync(state, token).ConfigureAwait(false);
            foreach (var row in rows)
            {
                await AddAsync(context, row, token).ConfigureAwait(false);
            }

            await ApplyAsync(context, token).ConfigureAwait(false);
        }
    }

    private static async ValueTask AddSettingAsync(ApplyContext context, ShardItem row, CancellationToken token)
    {
        string name = StateKeys.SettingName(row.Key.Span);
        if (await context.Writes.GetAsync(row.Key, token).ConfigureAwait(false) is not { } present)
        {
            await context.NextAsync(StateKeys.SettingCount, token).ConfigureAwait(false);
        }
        else if (StoredValues.Setting(name, present).Version > StoredValues.Setting(name, row.Value).Version)
        {
            return;
        }

        context.Writes.Set(row.Key, row.Value);
    }

    private static async ValueTask AddBucketAsync(ApplyContext context, ShardItem row, CancellationToken token)
    {
        context.Writes.Set(row.Key, row.Value);
        byte[] id = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(id, StoredValues.Bucket(row.Value).Record.Id.Value);
        if (await context.Writes.GetAsync(StateKeys.NextBucket, token).ConfigureAwait(false) is not { } last
            || StoredValues.Counter(last) < StoredValues.Counter(id))
        {
            context.Writes.Set(StateKeys.NextBucket, id);
        }
    }

    private static async ValueTask AddIfAbsentAsync(ApplyContext context, ShardItem row, CancellationToken token)
    {
        if (await context.Writes.GetAsync(row.Key, token).ConfigureAwait(false) is null)
        {
            context.Writes.Set(row.Key, row.Value);
        }
    }

    private ValueTask AddAsync(ApplyContext context, ShardItem row, CancellationToken token) => row.Key.Span[0] switch
    {
        StateKeys.ObjectTable => AddVersionAsync(context, row, token),
        StateKeys.BucketTable => AddBucketAsync(context, row, token),
        StateKeys.SettingTable => AddSettingAsync(context, row, token),
        StateKeys.ReferenceTable or StateKeys.OwningKeyTable or StateKeys.OwningKeyOfTable or StateKeys.KeyMarkTable
            or StateKeys.EndedFallbackTable => AddIfAbsentAsync(context, row, token),
        _ when row.Key.Span.SequenceEqual(StateKeys.SiteState) || row.Key.Span.SequenceEqual(StateKeys.FeedState) =>
            AddIfAbsentAsync(context, row, token),
        _ => ValueTask.CompletedTask,
    };

    private async ValueTask AddVersionAsync(ApplyContext context, ShardItem row, CancellationToken token)
    {
        var version = StoredValues.Version(row.Value);
        long index = (long)(version.Number >> VersionBits) is < IndexMax and var counted ? counted : 0;
        if (index > replayedAfter || !StateKeys.TryReadName(row.Key.Span, out byte[] name, out _))
        {
            return;
        }

        NewestIndex = Math.Max(NewestIndex, index);
        var (bucket, key) = (StateKeys.BucketOf(row.Key.Span), new ObjectKey(name));
        var same = await VersionChain.FindAsync(context, bucket, key, VersionRef.Of(version), token)
            .ConfigureAwait(false);
        if (same is var (present, isCurrent) && present.Number == version.Number)
        {
            VersionChain.Update(context, bucket, key, version, isCurrent, default);
        }
        else if (same is null || VersionOrder.IsNewer(version.Number, same.Value.Version.Number))
        {
            await VersionChain.InsertAsync(context, bucket, key, version, same, token).ConfigureAwait(false);
        }
    }

    /// <summary>An upload may have been completed since, and its abort would delete an object's parts.</summary>
    private async ValueTask DropUploadsAsync(CancellationToken token)
    {
        var context = await ReferenceRepair.BeginAsync(state, token).ConfigureAwait(false);
        var (from, to) = (StateKeys.Table(StateKeys.UploadTable), StateKeys.Table(StateKeys.PartTable + 1));
        await foreach (var row in ReferenceRepair.WalkAsync(new WriteSet(state), from, to, token).ConfigureAwait(false))
        {
            context.Remove(
                row.Key.ToArray(),
                row.Key.Span[0] == StateKeys.PartTable ? Usage.Of(StoredValues.Part(row.Value)) : default);
        }

        await ApplyAsync(context, token).ConfigureAwait(false);
    }

    private async ValueTask ApplyAsync(ApplyContext context, CancellationToken token)
    {
        if (context.Counters is { } counters)
        {
            await counters.ChargeReportedAsync(isForced: true, token).ConfigureAwait(false);
        }

        await _repair.ApplyAsync(state, context, token).ConfigureAwait(false);
    }
}
