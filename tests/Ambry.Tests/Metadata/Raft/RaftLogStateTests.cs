using Ambry.Log;
using Ambry.Metadata.Raft.Groups;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;
using Ambry.Testing.Metadata;
using Ambry.Testing.Simulation;
using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>What the consensus library may rely on, entry by entry.</summary>
public sealed class RaftLogStateTests
{
    private static readonly ClusterMemberId One =
        ClusterMemberId.FromEndPoint(MemberSet.EndOf(new DataNodeId("one", 1)));

    private readonly MemoryRaftLog _log = new();
    private readonly Host _host = new();

    [Fact]
    public async Task A_vote_and_a_term_are_durable_and_bind()
    {
        var state = Open();
        var two = ClusterMemberId.FromEndPoint(MemberSet.EndOf(new DataNodeId("two", 1)));
        state.IsVotedFor(One).ShouldBeTrue();
        (await state.IncrementTermAsync(One)).ShouldBe(1);

        IPersistentState again = Open();
        again.Term.ShouldBe(1);
        again.IsVotedFor(One).ShouldBeTrue();
        again.IsVotedFor(two).ShouldBeFalse();
        await again.UpdateTermAsync(2, resetLastVote: true);
        again.IsVotedFor(two).ShouldBeTrue();
        await again.UpdateVotedForAsync(two);
        again.IsVotedFor(One).ShouldBeFalse();
        await again.UpdateTermAsync(1, resetLastVote: true);
        again.Term.ShouldBe(2);
    }

    [Fact]
    public async Task An_entry_does_not_count_before_it_is_durable()
    {
        var state = await OpenAsync(term: 1);
        _log.Hold();
        var appending = state.AppendAsync(new RaftProposal(1, new byte[] { 1 })).AsTask();
        state.LastEntryIndex.ShouldBe(0);
        appending.IsCompleted.ShouldBeFalse();
        _log.Release();

        (await appending).ShouldBe(1);
        state.LastEntryIndex.ShouldBe(1);
    }

    [Fact]
    public async Task A_follower_acknowledges_only_what_is_durable()
    {
        var state = await OpenAsync(term: 1);
        _log.Hold();
        var appending = FollowAsync(state, 1, 1, 1);
        appending.IsCompleted.ShouldBeFalse();
        state.LastEntryIndex.ShouldBe(0);
        _log.Release();

        await appending;
        state.LastEntryIndex.ShouldBe(2);
    }

    [Fact]
    public async Task An_entry_of_a_term_that_is_over_is_not_appended()
    {
        var state = await OpenAsync(term: 2);
        var proposal = new RaftProposal(1, new byte[] { 1 });

        await Should.ThrowAsync<InvalidOperationException>(async () => await state.AppendAsync(proposal));

        proposal.MayBeAppended.ShouldBeFalse();
        state.LastEntryIndex.ShouldBe(0);
    }

    [Fact]
    public async Task An_entry_of_another_leaders_term_is_not_appended()
    {
        var state = await OpenAsync(term: 0);
        await state.IncrementTermAsync(One);
        await state.AppendAsync(new RaftProposal(1, new byte[] { 1 }));

        // As when a leader hears of the next one: the library takes over the term, and stops leading a moment later.
        await state.UpdateTermAsync(2, resetLastVote: true);
        var proposal = new RaftProposal(state.Term, new byte[] { 2 });
        await Should.ThrowAsync<InvalidOperationException>(async () => await state.AppendAsync(proposal));

        proposal.MayBeAppended.ShouldBeFalse();
        state.LastEntryIndex.ShouldBe(1);
        await state.IncrementTermAsync(One);
        (await state.AppendAsync(new RaftProposal(3, new byte[] { 3 }))).ShouldBe(2);
    }

    [Fact]
    public async Task Nobody_gets_a_vote_while_a_leader_that_was_heard_may_read_alone()
    {
        _host.ReadLease = TimeSpan.FromSeconds(0.7);
        var state = await OpenAsync(term: 1);
        await FollowAsync(state, 1);
        _host.Clock.Leap(_host.ReadLease / 2);
        state.IsVotedFor(One).ShouldBeFalse();
        _host.Clock.Leap(_host.ReadLease / 2);
        state.IsVotedFor(One).ShouldBeTrue();
    }

    [Fact]
    public async Task A_full_log_has_certainly_not_taken_it()
    {
        var state = await OpenAsync(term: 1);
        _log.Failure = new LogFullException("full", null);
        var proposal = new RaftProposal(1, new byte[] { 1 });

        await Should.ThrowAsync<LogFullException>(async () => await state.AppendAsync(proposal));

        proposal.MayBeAppended.ShouldBeFalse();
        _log.Failure = null;
        (await state.AppendAsync(proposal)).ShouldBe(1);
        _host.Failure.ShouldBeNull();
    }

    [Fact]
    public async Task After_a_fault_of_unknown_outcome_nothing_is_taken_any_more()
    {
        var state = await OpenAsync(term: 1);
        _log.Failure = new IOException("gone");
        var proposal = new RaftProposal(1, new byte[] { 1 });
        await Should.ThrowAsync<IOException>(async () => await state.AppendAsync(proposal));
        proposal.MayBeAppended.ShouldBeTrue();
        _log.Failure = null;

        _host.Failure.ShouldNotBeNull();
        await Should.ThrowAsync<ObjectDisposedException>(async () => await state.AppendAsync(proposal));
        await Should.ThrowAsync<ObjectDisposedException>(async () => await FollowAsync(state, 1, 1));
    }

    [Fact]
    public async Task A_request_that_comes_late_takes_nothing_back()
    {
        var state = await OpenAsync(term: 1);
        await FollowAsync(state, 1, 1, 1, 1, 1);
        int changes = _log.Changes;

        await FollowAsync(state, 1, 1, 1);

        state.LastEntryIndex.ShouldBe(4);
        _log.Changes.ShouldBe(changes);
    }

    [Fact]
    public async Task Entries_of_another_term_replace_what_is_there_and_behind()
    {
        var state = await OpenAsync(term: 1);
        await FollowAsync(state, 1, 1, 1, 1, 1);

        await FollowAsync(state, 2, 1, 2);

        state.LastEntryIndex.ShouldBe(3);
        _log.Entries().Select(entry => entry.Term).ShouldBe([1, 1, 2]);
    }

    [Fact]
    public async Task A_follower_commits_no_further_than_the_leaders_log_was_seen_to_agree()
    {
        var state = await OpenAsync(term: 1);
        await FollowAsync(state, 1, 1, 1, 1, 1);

        // The leader, of a later term, has sent two of its entries so far, and its own log is committed up to 4.
        await FollowAsync(state, 1, 1, 1);
        (await state.CommitAsync(4)).ShouldBe(2);

        state.LastCommittedEntryIndex.ShouldBe(2);
        await FollowAsync(state, 3, 2, 2);
        await state.CommitAsync(4);
        state.LastCommittedEntryIndex.ShouldBe(4);
        await Should.ThrowAsync<InvalidOperationException>(async () => await FollowAsync(state, 3, 3));
    }

    [Fact]
    public async Task A_request_carries_no_more_than_its_bound_and_asks_for_another_round()
    {
        var state = await OpenAsync(term: 1);
        for (int i = 0; i < 5; i++)
        {
            await state.AppendAsync(new RaftProposal(1, new byte[RaftLogState.ReplicateBytesMax / 2]));
        }

        var seen = await state.ReadAsync(new Reader(), 1, 5);

        seen.Terms.Count.ShouldBe(2);
        seen.SnapshotIndex.ShouldBeNull();
        _host.Behind.ShouldBe(1);
    }

    [Fact]
    public async Task Only_a_member_that_was_sent_all_there_is_counts_for_a_commit()
    {
        var state = await OpenAsync(term: 1);
        for (int i = 0; i < 5; i++)
        {
            await state.AppendAsync(new RaftProposal(1, new byte[RaftLogState.ReplicateBytesMax / 2]));
        }

        (await AnswerOfAsync(state, 1, HeartbeatResult.ReplicatedWithLeaderTerm)).ShouldBe(HeartbeatResult.Replicated);
        (await AnswerOfAsync(state, 5, HeartbeatResult.ReplicatedWithLeaderTerm))
            .ShouldBe(HeartbeatResult.ReplicatedWithLeaderTerm);
        (await AnswerOfAsync(state, 1, HeartbeatResult.Rejected)).ShouldBe(HeartbeatResult.Rejected);

        // A reference to a state is never all, and who refuses it has more already.
        await _log.TruncateToAsync(2, default);
        (await AnswerOfAsync(state, 1, HeartbeatResult.ReplicatedWithLeaderTerm)).ShouldBe(HeartbeatResult.Replicated);
        (await AnswerOfAsync(state, 1, HeartbeatResult.Rejected)).ShouldBe(HeartbeatResult.Replicated);
        (await AnswerOfAsync(state, 1, HeartbeatResult.Rejected, term: 2)).ShouldBe(HeartbeatResult.Rejected);
    }

    [Fact]
    public async Task Below_the_base_a_reference_is_read()
    {
        var state = await OpenAsync(term: 1);
        await FollowAsync(state, 1, 1, 1, 1);
        await _log.TruncateToAsync(2, default);

        var seen = await state.ReadAsync(new Reader(), 2, 3);

        seen.SnapshotIndex.ShouldBe(_host.Reference.Index);
        seen.Terms.ShouldBe([_host.Reference.Term]);
        (await state.ReadAsync(new Reader(), 3, 3)).Terms.ShouldBe([1]);
    }

    [Fact]
    public async Task A_state_that_is_not_there_yet_changes_nothing_and_then_the_log_begins_behind_it()
    {
        var state = await OpenAsync(term: 1);
        await FollowAsync(state, 1, 1);
        var entry = new RaftLogItem(3, 0, isSnapshot: true, SnapshotReferenceCodec.Encode(_host.Reference));
        await Should.ThrowAsync<SnapshotNotStagedException>(async () => await state.AppendAsync(entry, 9));
        state.LastEntryIndex.ShouldBe(1);

        _host.Staged = new InstalledSnapshot(8, 3);
        await state.AppendAsync(entry, 9);

        state.LastEntryIndex.ShouldBe(8);
        state.LastCommittedEntryIndex.ShouldBe(8);
        _log.BaseTerm.ShouldBe(3);
        await state.WaitForApplyAsync(8);
    }

    [Fact]
    public async Task The_log_and_both_indexes_are_at_an_installed_snapshot_before_applying_resumes()
    {
        var state = await OpenAsync(term: 3);
        (long Base, long Committed, long Applied) seen = default;
        _host.Staged = new InstalledSnapshot(8, 3);
        var applied = ((RaftLogState)state).Applied;
        _host.OnApplyResumed = () => seen = (_log.BaseIndex, state.LastCommittedEntryIndex, applied.Value);

        await state.AppendAsync(
            new RaftLogItem(3, 0, isSnapshot: true, SnapshotReferenceCodec.Encode(_host.Reference)), 9);

        seen.ShouldBe((8, 8, 8));
    }

    [Fact]
    public async Task A_leader_that_did_not_hear_of_an_installed_state_is_told_the_next_time()
    {
        var state = await OpenAsync(term: 3);
        _host.Staged = new InstalledSnapshot(8, 3);
        var entry = new RaftLogItem(3, 0, isSnapshot: true, SnapshotReferenceCodec.Encode(_host.Reference));
        await state.AppendAsync(entry, 9);
        _host.Staged = null;

        await state.AppendAsync(entry, 9);
        state.LastEntryIndex.ShouldBe(8);

        // What it refers to after that is another state, which has to be fetched.
        await Should.ThrowAsync<SnapshotNotStagedException>(async () => await state.AppendAsync(entry, 9));
        _host.Staged = new InstalledSnapshot(9, 3);
        await state.AppendAsync(entry, 9);
        _host.Staged = null;
        await FollowAsync(state, 10, 3);
        await Should.ThrowAsync<SnapshotNotStagedException>(async () => await state.AppendAsync(entry, 9));
    }

    [Fact]
    public async Task A_membership_counts_when_it_is_committed_also_after_a_restart()
    {
        var members = new MemberSet([new DataNodeId("one", 1), new DataNodeId("two", 2)]);
        await _log.SetTermAsync(1, default, default);
        await _log.AppendAsync(
            1, [new RaftLogEntry(1, 1, RaftLogKinds.Configuration, members.Encoded), new(2, 1, 2, default)], default);
        var state = Open();
        _host.Members.ShouldBeNull();

        await state.CommitAsync(2);

        _host.Members.ShouldNotBeNull().Nodes.ShouldBe(members.Nodes);
    }

    [Fact]
    public async Task A_membership_that_is_not_committed_is_seen_until_it_is_gone_again_and_after_a_restart()
    {
        var members = new MemberSet([new DataNodeId("one", 1), new DataNodeId("two", 2)]);
        var state = await OpenAsync(term: 1);
        await FollowAsync(state, 1, 1);
        await FollowConfigurationAsync(state, 2, members);
        _host.Members.ShouldBeNull();
        _host.SeenMembers.ShouldNotBeNull().Nodes.ShouldBe(members.Nodes);

        _host.SeenMembers = null;
        var again = RaftLogState.Create(_log, _host, 1);
        await again.SeeConfigurationsAsync(default);
        _host.SeenMembers.ShouldNotBeNull().Nodes.ShouldBe(members.Nodes);

        await ((IPersistentState)again).UpdateTermAsync(2, resetLastVote: true);
        await FollowAsync(again, 2, 2);
        _host.SeenMembers.ShouldBeNull();
    }

    [Fact]
    public async Task It_has_caught_up_when_it_is_at_the_end_of_a_leader_that_has_committed_in_its_own_term()
    {
        var state = await OpenAsync(term: 2);
        await FollowAsync(state, 1, 1, 1);
        await state.CommitAsync(2);
        _host.CaughtUp.ShouldBe(0, "an older term's entry says nothing of what else was committed");

        byte[] large = new byte[RaftLogState.ReplicateBytesMax / 2];
        await state.AppendAsync(
            new LogEntryProducer<RaftLogItem>([new RaftLogItem(2, 0, isSnapshot: false, large)]), 3, true);
        await state.CommitAsync(3);
        _host.CaughtUp.ShouldBe(0, "there may be more");

        await FollowAsync(state, 4);
        await state.CommitAsync(3);
        _host.CaughtUp.ShouldBe(1);
    }

    [Fact]
    public async Task A_queued_round_that_can_commit_nothing_is_skipped_and_confirms_no_lease()
    {
        var state = await OpenAsync(term: 1);
        await FollowAsync(state, 1, 1, 1, 1, 1, 1, 1);
        const HeartbeatResult taken = HeartbeatResult.ReplicatedWithLeaderTerm;
        await state.CommitAsync(4);
        (await AnswerOfAsync(state, 2, taken)).ShouldBe(taken);
        _host.Confirmed.Clear();

        await state.CommitAsync(5);

        (await AnswerOfAsync(state, 2, taken)).ShouldBe(HeartbeatResult.UnsupportedVersion);
        _host.Confirmed.ShouldBeEmpty();
    }

    /// <summary>What the library is told when a member answers this to what it is sent from an entry on.</summary>
    private static async Task<HeartbeatResult> AnswerOfAsync(
        IPersistentState state, long start, HeartbeatResult answer, long term = 1)
    {
        var result = new Result<ReplicationStatus>
        {
            Term = term,
            Value = new ReplicationStatus { Result = answer, LastIndex = 1 },
        };
        return (await state.ReadAsync(new Answering(result), start, 5)).Value.Result;
    }

    private static async Task FollowConfigurationAsync(IPersistentState state, long start, MemberSet members) =>
        await state.AppendAsync(
            new LogEntryProducer<RaftLogItem>(
                [new RaftLogItem(1, RaftLogKinds.Configuration, isSnapshot: false, members.Encoded)]),
            start,
            skipCommitted: true);

    private static async Task FollowAsync(IPersistentState state, long start, params long[] terms) =>
        await state.AppendAsync(
            new LogEntryProducer<RaftLogItem>(
                [.. terms.Select(term => new RaftLogItem(term, 0, isSnapshot: false, new byte[] { 1 }))]),
            start,
            skipCommitted: true);

    private IPersistentState Open() => RaftLogState.Create(_log, _host, 0);

    private async Task<IPersistentState> OpenAsync(long term)
    {
        await _log.SetTermAsync(term, default, default);
        return Open();
    }

    private sealed record Seen(List<long> Terms, long? SnapshotIndex);

    private sealed class Reader : ILogEntryConsumer<IRaftLogEntry, Seen>
    {
        public ValueTask<Seen> ReadAsync<TEntry, TList>(TList entries, long? snapshotIndex, CancellationToken token)
            where TEntry : IRaftLogEntry
            where TList : IReadOnlyList<TEntry> =>
            ValueTask.FromResult(new Seen([.. entries.Select(entry => entry.Term)], snapshotIndex));
    }

    private sealed class Answering(Result<ReplicationStatus> answer)
        : ILogEntryConsumer<IRaftLogEntry, Result<ReplicationStatus>>
    {
        public ValueTask<Result<ReplicationStatus>> ReadAsync<TEntry, TList>(
            TList entries, long? snapshotIndex, CancellationToken token)
            where TEntry : IRaftLogEntry
            where TList : IReadOnlyList<TEntry> =>
            ValueTask.FromResult(answer);
    }

    private sealed class Host : IRaftLogHost
    {
        public SimTime Clock { get; } = new(DateTimeOffset.UnixEpoch);

        public TimeProvider Time => Clock;

        public TimeSpan ReadLease { get; set; }

        public LeaseInstant Now => new(Clock.GetTimestamp(), Clock.GetUtcNow());

        public List<Heartbeat> Confirmed { get; } = [];

        public SnapshotReference Reference { get; } =
            new(0, 9, 3, new DataNodeId("one", 1), [new DataNodeId("one", 1)]);

        public InstalledSnapshot? Staged { get; set; }

        public Action OnApplyResumed { get; set; } = () => { };

        public MemberSet? Members { get; private set; }

        public MemberSet? SeenMembers { get; set; }

        public int CaughtUp { get; private set; }

        public int Behind { get; private set; }

        public Exception? Failure { get; private set; }

        public ValueTask TakeConfigurationAsync(long index, ReadOnlyMemory<byte> members)
        {
            Members = MemberSet.Decode(members.Span);
            return ValueTask.CompletedTask;
        }

        public ValueTask SeeConfigurationAsync(long index, ReadOnlyMemory<byte>? members)
        {
            SeenMembers = members is { } bytes ? MemberSet.Decode(bytes.Span) : null;
            return ValueTask.CompletedTask;
        }

        public ValueTask PromoteAddedAsync(ReadOnlyMemory<byte> members, CancellationToken token) =>
            ValueTask.CompletedTask;

        public ValueTask OnCaughtUpAsync()
        {
            CaughtUp++;
            return ValueTask.CompletedTask;
        }

        public SnapshotReference MakeReference() => Reference;

        public async ValueTask<bool> TryInstallAsync(
            ReadOnlyMemory<byte> reference, Func<InstalledSnapshot, ValueTask> adopt, CancellationToken token)
        {
            SnapshotReferenceCodec.Decode(reference.Span).Index.ShouldBe(Reference.Index);
            if (Staged is not { } staged)
            {
                return false;
            }

            await adopt(staged);
            OnApplyResumed();
            return true;
        }

        public void OnConfirmed(Heartbeat heartbeat) => Confirmed.Add(heartbeat);

        public void OnFollowerBehind() => Behind++;

        public ValueTask<bool> ToleratesAsync(MemberUnavailableException failure, CancellationToken token) =>
            ValueTask.FromResult(false);

        public void OnLogFailed(Exception failure) => Failure = failure;
    }
}
