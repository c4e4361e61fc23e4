using Ambry.Metadata.Storage.Engine;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Engine;

public sealed class LeafCacheTests
{
    private const int Capacity = 80;

    private static readonly SortedBlock Block =
        SortedBlock.Decode(SortedBlockWriter.Encode(BlockKind.Leaf, 0, []), BlockKind.Leaf, 0);

    private readonly LeafCache _cache = new(Capacity * Block.MemoryBytes);

    [Fact]
    public void Leaves_that_are_read_once_fill_the_cache_and_then_evict_little()
    {
        var first = OfferNew(Capacity);

        var later = OfferNew(10 * Capacity);

        first.Count(leaf => leaf.Cached is not null).ShouldBeInRange(Capacity - (later.Count / 32), Capacity);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(Capacity / 8, true)]
    [InlineData((Capacity / 8) + 1, false)]
    public void A_full_cache_takes_a_leaf_that_is_asked_for_again_soon(int othersBetween, bool isTaken)
    {
        OfferNew(Capacity);
        var leaf = OfferNew(1)[0];
        OfferNew(othersBetween);

        Offer(leaf);

        (leaf.Cached is not null).ShouldBe(isTaken);
        _cache.Bytes.ShouldBe(Capacity * Block.MemoryBytes);
    }

    [Theory]
    [InlineData(false, 20)]
    [InlineData(true, 200)]
    public void A_new_set_of_hot_leaves_replaces_the_old_one(bool isCycle, int passes)
    {
        OfferNew(Capacity);
        var hot = OfferNew(Capacity / 2);
        var random = new Random(1);

        for (int i = 0; i < passes * hot.Count; i++)
        {
            if (hot[isCycle ? i % hot.Count : random.Next(hot.Count)] is { Cached: null } missed)
            {
                Offer(missed);
            }
        }

        hot.ShouldAllBe(leaf => leaf.Cached != null);
    }

    private void Offer(LeafRef leaf)
    {
        if (_cache.Admits(leaf))
        {
            _cache.Add(leaf, Block);
        }
    }

    private List<LeafRef> OfferNew(int count)
    {
        List<LeafRef> leaves = [.. Enumerable.Range(0, count).Select(id => new LeafRef(id, default))];
        leaves.ForEach(Offer);
        return leaves;
    }
}
