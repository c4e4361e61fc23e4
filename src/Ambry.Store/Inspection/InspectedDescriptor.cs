using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Store.Records;

namespace Ambry.Store.Inspection;

/// <summary>The contents of a store's descriptor.</summary>
public sealed record InspectedDescriptor(PartitionId Partition, Guid Incarnation, DateTimeOffset CreatedAt)
{
    /// <summary>Null for a store of whole blobs.</summary>
    public FragmentId? Fragment { get; init; }

    /// <summary>Null when it is missing.</summary>
    /// <exception cref="StoreFormatException">It is damaged, or of a newer version.</exception>
    public static async ValueTask<InspectedDescriptor?> ReadAsync(IDisk disk, string folder, CancellationToken token) =>
        await StoreDescriptor.ReadAsync(disk, folder, token) is { } read
            ? new InspectedDescriptor(read.Partition, read.Incarnation, UnixMillis.ToTime(read.CreatedAtMillis))
            {
                Fragment = read.Fragment,
            }
            : null;
}
