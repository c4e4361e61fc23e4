using Ambry.Metadata.Commands;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>
/// Decides whether a newer command may be written; an older member would stop on finding it in its log. Queries each
/// member's command level once, and the store records that all support it. Older releases can no longer join after
/// that. Thread safe.
/// </summary>
internal sealed class MemberRelease(MemberCaller caller, MemberPoll poll, RemoteShard system) : ICommandGate
{
    /// <inheritdoc/>
    public async ValueTask<bool> IsKnownToAllAsync(int level, CancellationToken token)
    {
        await poll.RunOnceAsync(token).ConfigureAwait(false);

        // Shard 0 holds the settings, so its leader must have responded.
        MetadataShardStatus[] led = [.. ShardsByTheirLeaders()];
        if (!led.Any(shard => shard.Shard == 0))
        {
            return false;
        }

        var members = led.SelectMany(shard => shard.Members).Distinct();
        int[] levels = await Task.WhenAll(members.Select(member => LevelOfAsync(member, token))).ConfigureAwait(false);
        return levels.Min() >= level;
    }

    /// <summary>Why a node's release cannot join; null if it can.</summary>
    public async ValueTask<string?> FaultOfAsync(DataNodeId newcomer, CancellationToken token)
    {
        var query = new GetQuery(null, StateKeys.Setting(CommandLevel.SettingName));
        var page = await system.ReadAsync(query, token).ConfigureAwait(false);
        if (page.Error != MetadataError.None)
        {
            return $"The metadata store cannot check now whether {newcomer} knows its commands: try again.";
        }

        int level = CommandLevel.OfStored(page.FirstValue);
        return level > CommandLevel.First && await LevelOfAsync(newcomer, token).ConfigureAwait(false) < level
            ? TooOld(newcomer)
            : null;
    }

    public static string TooOld(DataNodeId newcomer) =>
        $"{newcomer} does not answer yet. If its release is too old for this metadata store, upgrade it first.";

    /// <summary>A removed member may still be configured and consider itself a member.</summary>
    private IEnumerable<MetadataShardStatus> ShardsByTheirLeaders() => caller.Directory.Members
        .Select(caller.Directory.StatusOf)
        .OfType<MetadataStatus>()
        .SelectMany(status => status.Shards.Where(shard => shard.Role == MetadataRole.Leader));

    /// <summary>Returns 0 for an unresponsive member. The first releases reject the request as unknown.</summary>
    public async Task<int> LevelOfAsync(DataNodeId member, CancellationToken token)
    {
        var reply = await caller.CallMemberAsync(member, new LevelRequest(), caller.Limits.Attempt, token)
            .ConfigureAwait(false);
        return reply is { Status: ReplyStatus.Done } ? ReplyCodec.TryReadLevel(reply.Payload) ?? 0 : 0;
    }
}
