using Ambry.Protocol;
using Ambry.Store;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Store;

public sealed class FragmentStoreTests
{
    private static readonly FragmentId Own = new(new ErasureCode(12, 4), 15);

    private static readonly FragmentId?[] Kinds = [null, Own, Own with { Number = 1 }, new(new ErasureCode(2, 2), 1)];

    [Fact]
    public async Task A_store_serves_only_requests_for_what_it_holds()
    {
        foreach (FragmentId? held in Kinds)
        {
            await using BlobStore store = await OpenAsync(new SimDisk(), held);
            PutBlobRequest put = StoreKit.Put(1, [1, 2, 3]);
            (await store.PutAsync(put with { Fragment = held }, default)).ShouldBe(PeerError.None);
            foreach (FragmentId? asked in Kinds)
            {
                PeerError expected = asked == held ? PeerError.None : PeerError.ReplicaUnavailable;
                var get = new GetBlobRequest(put.Id) { Fragment = asked };
                using GetBlobResponse read = await store.GetAsync(get, default);
                using ContentLease lease = await store.OpenContentAsync(get, default);

                (read.Error, lease.Error).ShouldBe((expected, expected));
                (await store.PutAsync(put with { Fragment = asked }, default)).ShouldBe(expected);
            }
        }
    }

    [Fact]
    public async Task A_store_opens_only_as_what_it_was_created_and_keeps_its_blobs()
    {
        var disk = new SimDisk();
        byte[] metadata = new byte[BlobLimits.MaxStoredMetadataBytes(isFragment: true)];
        PutBlobRequest put = StoreKit.Put(1, [1, 2, 3]) with { Fragment = Own, UserMetadata = metadata };
        await using (BlobStore created = await OpenAsync(disk, Own))
        {
            (await created.PutAsync(put, default)).ShouldBe(PeerError.None);
        }

        foreach (FragmentId? other in Kinds.Where(kind => kind != Own))
        {
            (await Should.ThrowAsync<StoreFormatException>(() => OpenAsync(disk, other).AsTask())).Message
                .ShouldContain("holds fragment 15 of 12+4");
        }

        await using BlobStore store = await OpenAsync(disk, Own);
        using GetBlobResponse read = await store.GetAsync(new GetBlobRequest(put.Id) { Fragment = Own }, default);
        (read.Content.Length, read.UserMetadata.Length).ShouldBe((3, metadata.Length));
    }

    private static ValueTask<BlobStore> OpenAsync(SimDisk disk, FragmentId? fragment) => StoreKit.OpenAsync(
        disk,
        new BlobStoreOptions
        {
            PartitionId = StoreKit.Partition,
            CapacityBytes = 1 << 22,
            SegmentBytes = 1 << 20,
            Fragment = fragment,
        });
}
