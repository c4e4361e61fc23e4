using Ambry.Import.Copying;
using Ambry.Import.Setup;
using Ambry.Metadata;
using Ambry.Testing.Metadata;
using Ambry.Tests.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Import;

public sealed class BucketLedgersTests
{
    [Fact]
    public async Task Receipts_outlive_a_fallback_and_go_with_their_bucket()
    {
        await using var store = InMemoryMetadataStore.Create(new MetadataOptions());
        (var ledgers, ObjectKey key) = (new BucketLedgers(store), MetadataSamples.Key("key"));
        var receipt = new Receipt(0xFFFFFF, 1, uint.MaxValue, 2, true, ContentCheck.WrongETag) { IsCovered = true };
        BucketRecord[] buckets = [await ImportAsync("kept"), await ImportAsync("deleted")];
        await store.Imports.EndFallbackAsync(buckets[0], Guid.AllBitsSet, default);
        await store.DeleteBucketAsync(buckets[1], default);

        (await ledgers.RemoveUnusedAsync(default)).ShouldBe(1);

        Receipt.Decode(await store.Imports.Receipts.FindAsync(buckets[0], key, "id", default)).ShouldBe(receipt);
        (await store.Imports.Receipts.FindAsync(buckets[1], key, "id", default)).ShouldBe(Guid.Empty);
        (await ledgers.RemoveUnusedAsync(default)).ShouldBe(0);

        async Task<BucketRecord> ImportAsync(string name)
        {
            var seed = new BucketSeed(name, "owner", "here", ShardCount: 0, MetadataSamples.Time);
            BucketRecord bucket = (await store.CreateBucketAsync(seed, default)).Bucket!;
            await ledgers.ChangeAsync(bucket, ledger => ledger, default);
            await store.Imports.Receipts.PutAsync(bucket, key, "id", receipt.Encode(), default);
            return bucket;
        }
    }
}
