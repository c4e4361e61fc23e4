using Ambry.Metadata.Raft.Groups;
using Ambry.Protocol;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Raft;

[Trait("Speed", "Slow")]
public sealed class ConfirmedMembersTests
{
    private readonly ConfirmedMembers _confirmed = new();
    private readonly DataNodeId[] _names = [.. Enumerable.Range(1, 5).Select(MetadataCluster.Name)];

    [Fact]
    public void The_lease_begins_when_the_last_one_of_a_majority_was_asked()
    {
        Confirm(_names[1], term: 3, at: 10);
        Majority(3, _names).ShouldBeNull();
        Confirm(_names[2], term: 3, at: 20);
        Majority(3, _names).ShouldBe(10);
        Confirm(_names[3], term: 3, at: 15);
        Majority(3, _names).ShouldBe(15);
        Majority(4, _names).ShouldBeNull();
    }

    [Fact]
    public void Who_is_no_member_does_not_count_nor_does_one_that_answers_twice()
    {
        Confirm(_names[3], term: 1, at: 10);
        Confirm(_names[4], term: 1, at: 20);
        Majority(1, _names[..3]).ShouldBeNull();

        Confirm(_names[1], term: 1, at: 30);
        Confirm(_names[1], term: 1, at: 40);
        Majority(1, _names[..4]).ShouldBe(10);
        Majority(1, _names[..3]).ShouldBe(40);
    }

    [Fact]
    public void An_older_question_answered_late_takes_nothing_back()
    {
        Confirm(_names[1], term: 1, at: 40);
        Confirm(_names[1], term: 1, at: 30);

        Majority(1, _names[..3]).ShouldBe(40);
    }

    [Fact]
    public void A_single_member_is_its_own_majority() => Majority(1, _names[..1]).ShouldBe(100);

    [Fact]
    public void What_was_sent_to_nobody_or_by_no_leader_counts_for_nothing()
    {
        _confirmed.Add(Heartbeat.Begin(1, new LeaseInstant(10, default)));
        Confirm(_names[1], term: null, at: 10);

        Majority(1, _names[..3]).ShouldBeNull();
    }

    private long? Majority(long term, DataNodeId[] members) =>
        _confirmed.MajorityAsked(term, members, _names[0], new LeaseInstant(100, default))?.Timestamp;

    private void Confirm(DataNodeId member, long? term, long at)
    {
        var heartbeat = Heartbeat.Begin(term, new LeaseInstant(at, default));
        Heartbeat.NoteSending(member);
        _confirmed.Add(heartbeat);
    }
}
