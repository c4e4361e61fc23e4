using Ambry.Metadata.Raft.Groups;
using Ambry.Testing.Metadata;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>These fail when another version of DotNext breaks an assumption of <see cref="DotNextInternals"/>.
/// </summary>
[Trait("Speed", "Slow")]
public sealed class DotNextInternalsTests(ITestOutputHelper output)
{
    [Fact]
    public void The_library_has_the_pinned_version() =>
        typeof(RaftCluster).Assembly.GetName().Version!.ToString(3).ShouldBe(DotNextInternals.PinnedVersion);

    [Fact]
    public void Only_one_property_reaches_the_base_class_that_was_never_constructed()
    {
        var inherited = typeof(IPersistentState).GetInterfaces().Append(typeof(IPersistentState))
            .SelectMany(contract => typeof(RaftLogState).GetInterfaceMap(contract).TargetMethods)
            .Where(method => method?.DeclaringType == typeof(WriteAheadLog))
            .Select(method => method.Name.Split('.')[^1]);

        inherited.ShouldBe(["get_ConfigurationStorage", "set_ConfigurationStorage"], ignoreOrder: true);
    }

    [Fact]
    public void A_follower_has_no_other_answers_than_the_known_ones() =>
        Enum.GetNames<HeartbeatResult>().ShouldBe(
            ["Rejected", "Replicated", "ReplicatedWithLeaderTerm", "UnsupportedVersion"], ignoreOrder: true);

    /// <summary>A leader of two reads only when it can see a follower's answer and tell whose it is.</summary>
    [Fact]
    public async Task Answers_of_followers_pass_through_the_log_in_the_flow_of_their_request()
    {
        await using var cluster = new MetadataCluster(output.WriteLine);
        await cluster.OpenAllAsync(2);
        await cluster.SubmitAsync(0, MetadataLoad.Create("one"));

        (await cluster.ReadAsync(0, MetadataLoad.Find("one"))).Rows.Count.ShouldBe(1);
    }
}
