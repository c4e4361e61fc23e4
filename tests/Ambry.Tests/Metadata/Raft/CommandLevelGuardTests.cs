using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Placement;
using Ambry.Metadata.Raft.Remote;
using Ambry.Protocol;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>The leader checks for itself, because a caller's check may be stale when its request arrives.</summary>
[Trait("Speed", "Slow")]
public sealed class CommandLevelGuardTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly DataNodeId First = MetadataCluster.Name(1);
    private static readonly DataNodeId Older = MetadataCluster.Name(2);

    private readonly MetadataCluster _cluster = new(output.WriteLine);

    public async Task InitializeAsync()
    {
        _cluster.Network.Refuses = (to, body) => to == Older && MetadataRequestCodec.TryDecode(body) is LevelRequest;
        await _cluster.OpenAsync(First, First);
        await _cluster.OpenAsync(Older);
        await _cluster.LeaderAsync(0);
    }

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    [Fact]
    public async Task An_older_process_cannot_join_after_the_level_was_raised()
    {
        (await RaiseAsync()).ShouldBe(MetadataError.None);

        (await AddAsync()).ShouldBe(MetadataError.PreconditionFailed);

        _cluster.Nodes[First].Shards[0].Members.ShouldBe([First]);
        _cluster.Network.Refuses = null;
        (await AddAsync()).ShouldBe(MetadataError.None);
    }

    [Fact]
    public async Task The_level_is_not_raised_while_an_older_process_joins_or_afterwards()
    {
        Task<MetadataError>? raising = null;
        _cluster.Network.Answered = (_, _, body) =>
            raising ??= MetadataRequestCodec.TryDecode(body) is PromotionRequest ? RaiseAsync() : null;

        (await AddAsync()).ShouldBe(MetadataError.None);

        (await raising.ShouldNotBeNull()).ShouldBe(MetadataError.PreconditionFailed);
        _cluster.Network.Refuses = null;
        (await RaiseAsync()).ShouldBe(MetadataError.None);
    }

    [Fact]
    public async Task Each_level_is_checked_and_none_is_lowered()
    {
        var refuses = _cluster.Network.Refuses;
        _cluster.Network.Refuses = null;
        (await AddAsync()).ShouldBe(MetadataError.None);
        (await RaiseAsync('2')).ShouldBe(MetadataError.None);
        _cluster.Network.Refuses = refuses;
        (await RaiseAsync('3')).ShouldBe(MetadataError.PreconditionFailed);

        _cluster.Network.Refuses = null;
        (await RaiseAsync('3')).ShouldBe(MetadataError.None);
        (await RaiseAsync('2')).ShouldBe(MetadataError.PreconditionFailed);
    }

    [Fact]
    public async Task The_level_is_not_raised_while_an_older_process_may_have_another_shard()
    {
        var placement = new ShardPlacement(null, [], [[First], [First]], [new(1, null, Older)]);
        await _cluster.SubmitAsync(0, new PutSettingCommand(ShardPlacement.SettingName, placement.Encode(), null));

        (await RaiseAsync()).ShouldBe(MetadataError.PreconditionFailed);

        _cluster.Network.Refuses = null;
        (await RaiseAsync()).ShouldBe(MetadataError.None);
    }

    private async Task<MetadataError> RaiseAsync(char level = '2')
    {
        var raise = new PutSettingCommand(
            CommandLevel.SettingName, new[] { (byte)level }, Expected: null, CommandKind.PutSettingOfMany);
        return (await _cluster.SubmitAsync(0, raise)).Error;
    }

    private async Task<MetadataError> AddAsync()
    {
        var error = MetadataError.Unavailable;
        var shard = _cluster.Nodes[First].Shards[0];
        await _cluster.UntilAsync(
            () => error is not (MetadataError.Unavailable or MetadataError.NoLeader or MetadataError.Busy),
            "a decision on the new member",
            async _ => new CommandOutcome(error = await shard.AddMemberAsync(Older, default)));
        return error;
    }
}
