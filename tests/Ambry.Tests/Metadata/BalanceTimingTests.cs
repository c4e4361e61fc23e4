using Ambry.Metadata.Raft;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata;

public class BalanceTimingTests
{
    [Fact]
    public void Tries_that_change_nothing_become_rare_but_do_not_end()
    {
        var rate = new BalanceTiming();
        var tries = new List<int>();
        for (int round = 0; round < 400; round++)
        {
            if (rate.IsDue(led: 4))
            {
                tries.Add(round);
                rate.Tried(led: 4);
            }
        }

        tries.ShouldBe([0, 1, 3, 7, 15, 31, 63, 127, 191, 255, 319, 383]);
    }

    [Fact]
    public void A_shard_that_somebody_else_took_makes_the_next_try_due_at_once()
    {
        var rate = new BalanceTiming();
        for (int round = 0; round < 9; round++)
        {
            if (rate.IsDue(led: 4))
            {
                rate.Tried(led: 4);
            }
        }

        rate.IsDue(led: 3).ShouldBeTrue();
    }
}
