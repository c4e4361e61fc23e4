using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Objects.Undo;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Testing.Simulation;

/// <summary>The background work and the operator of undo, for the object and site simulations. Stateless.</summary>
internal static class SimUndo
{
    /// <summary>Two of three seeds have undo, as every new store does. The others are like older stores.</summary>
    public static bool IsChosen(int seed) => seed % 3 != 0;

    /// <summary>Call it after each opening of a store.</summary>
    public static async Task TurnOnAsync(ShardedMetadataStore store, TimeSpan retention)
    {
        if (await store.Trash.RefreshAsync(default) is null)
        {
            var error = await store.Trash.ConfigureAsync(isOn: true, retention, affordable: null, default);
            SimModel.Demand(error == MetadataError.None, $"turning undo on answers {error}");
        }
    }

    /// <summary>Releases the rows that are due. Does nothing without undo.</summary>
    /// <param name="storedBytesMax">The limit on the size of all rows.</param>
    public static async Task SweepAsync(
        ShardedMetadataStore store, TimeProvider time, long storedBytesMax = long.MaxValue)
    {
        if (store.Trash.Policy is { } policy)
        {
            var (tallies, _) = await TrashSweep.ReadAsync(store, default);
            await new TrashSweep(store, time, NullLogger.Instance)
                .RunAsync(tallies, policy, pressed: null, storedBytesMax, default);
        }
    }

    /// <summary>All rows, also of deleted buckets. Their tallies must count them, so nothing may run.</summary>
    public static async Task<List<(BucketRecord Bucket, TrashRow Row)>> ListAsync(ShardedMetadataStore store)
    {
        List<(BucketRecord, TrashRow)> all = [];
        var (tallies, _) = await TrashSweep.ReadAsync(store, default);
        foreach (var ofBucket in tallies.GroupBy(one => one.Bucket))
        {
            var bucket = await store.Trash.FindBucketAsync(ofBucket.Key, default);
            var rows = bucket is null
                ? []
                : await store.Trash.WalkAsync(new(bucket, default) { HasMarkers = true }, default).ToListAsync();
            long counted = ofBucket.Sum(one => one.Tally.Rows);
            SimModel.Demand(counted == rows.Count, $"{bucket?.Name} counts {counted} rows and lists {rows.Count}");
            all.AddRange(rows.Select(row => (bucket!, row)));
        }

        return all;
    }

    /// <summary>Runs a restore to its end, and returns what it says of each key.</summary>
    public static async Task<List<RestoredKey>> RestoreAsync(ObjectUndo undo, RestorePlan plan)
    {
        (List<RestoredKey> keys, RestoreCursor? next) = ([], null);
        do
        {
            var step = await undo.RestoreAsync(plan, next, (_, _) => Task.FromResult<string?>(null), default);
            keys.AddRange(step.Keys);
            next = step.Next;
        }
        while (next is not null);

        return keys;
    }
}
