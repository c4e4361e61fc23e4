using Ambry.Store.Index;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Store;

public sealed class FirstEntriesTests
{
    [Theory]
    [InlineData(0, 1)]
    [InlineData(0, 7)]
    [InlineData(900, 256)]
    [InlineData(2_900, 256)]
    [InlineData(0, int.MaxValue)]
    public void It_keeps_a_whole_prefix_in_bounded_memory(long afterLsn, int wanted)
    {
        long[] lsns = [.. Enumerable.Range(1, 1000).Select(number => 3L * number)];
        long[] due = [.. lsns.Where(lsn => lsn > afterLsn)];
        new Random(1).Shuffle(lsns);
        var kept = new List<IndexEntry>((int)Math.Min(lsns.Length, 2L * wanted));
        var first = new FirstEntries(afterLsn, long.MaxValue, wanted, kept);

        foreach (long lsn in lsns.Where(first.Wants))
        {
            first.Add(default(IndexEntry) with { Lsn = lsn });
        }

        kept.Count.ShouldBeGreaterThanOrEqualTo(Math.Min(wanted, due.Length));
        kept.Select(entry => entry.Lsn).Order().ShouldBe(due[..kept.Count]);
        ((long)kept.Capacity).ShouldBeLessThanOrEqualTo(2L * wanted);
    }
}
