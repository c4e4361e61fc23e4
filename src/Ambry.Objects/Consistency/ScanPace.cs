using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Raises the rate of a garbage scan as far as its <see cref="GarbageScanOptions.PassLength"/> needs. The partitions
/// are scanned in groups. Each group gets the share of the time that it has of all records ever written, and its
/// blobs are counted, because compaction may have removed most of those records. Immutable.
/// </summary>
internal sealed class ScanPace(IBlobListing listing, GarbageScanOptions options, Dictionary<PartitionId, long> records)
{
    /// <summary>More would take most of the seeks of a dozen hard disks.</summary>
    private const int GroupMax = 32;

    private readonly double _recordsPerSecond = (records.Values.Sum() / options.PassLength?.TotalSeconds) ?? 0;

    /// <summary>The partitions that are scanned at once, each at about half of the usual rate.</summary>
    public int GroupSize => _recordsPerSecond <= options.BlobsPerSecond
        ? 1
        : (int)Math.Min(GroupMax, Math.Ceiling(2 * _recordsPerSecond / options.BlobsPerSecond));

    public static async ValueTask<ScanPace> MeasureAsync(
        IBlobListing listing, GarbageScanOptions options, CancellationToken token)
    {
        var records = new Dictionary<PartitionId, long>();
        foreach (var partition in options is { PassLength: not null, BlobsPerSecond: > 0 } ? listing.Partitions : [])
        {
            foreach (var node in listing.ReplicasOf(partition))
            {
                var page = await listing.ReadAsync(BlobListPosition.Start(partition, node), maxRecords: 1, token);
                if (page.Error == RouterError.None)
                {
                    records[partition] = page.LastLsn;
                    break;
                }
            }
        }

        return new ScanPace(listing, options, records);
    }

    /// <summary>Returns the blobs per second for each partition of a group.</summary>
    public async ValueTask<double[]> RatesOfAsync(PartitionId[] group, CancellationToken token)
    {
        if (GroupSize == 1)
        {
            return [options.BlobsPerSecond];
        }

        // A partition that was unavailable or empty then may have blobs now.
        double rateMin = options.BlobsPerSecond / group.Length;
        double seconds = group.Sum(records.GetValueOrDefault) / _recordsPerSecond;
        long[] blobs = await Task.WhenAll(group.Select(partition => CountAsync(partition, token)));
        double rate = Math.Max(options.BlobsPerSecond, seconds > 0 ? blobs.Sum() / seconds : 0);
        return [.. blobs.Select(count => Math.Max(rateMin, rate * count / Math.Max(1, blobs.Sum())))];
    }

    private async Task<long> CountAsync(PartitionId partition, CancellationToken token)
    {
        long written = records.GetValueOrDefault(partition);
        long blobs = 0;
        return listing.ReplicasOf(partition) is [var node, ..]
            && await listing.TryListAsync(BlobListPosition.Start(partition, node), _ => blobs++, token)
            ? Math.Min(blobs, written)
            : written;
    }
}
