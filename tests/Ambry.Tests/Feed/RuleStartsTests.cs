using Ambry.Gateway.Replication;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Feed;

public sealed class RuleStartsTests
{
    [Fact]
    public void Only_the_starts_above_the_limit_are_lowered()
    {
        var rules = ReplicationRules.FromStored("""
            <ReplicationConfiguration><Role>target</Role><Rule><ID>all</ID><Status>Enabled</Status>
            <Destination><Bucket>arn:aws:s3:::copy</Bucket></Destination><Start>5 900</Start>
            </Rule></ReplicationConfiguration>
            """u8.ToArray());

        rules.TryLowerStarts(limit: 900, out _).ShouldBeFalse();
        rules.TryLowerStarts(limit: 100, out var stored).ShouldBeTrue();

        ReplicationRules.FromStored(stored).All.ShouldHaveSingleItem().Start.ShouldBe([5UL, 100UL]);
    }
}
