using Ambry.Metadata.Commands;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>
/// Whether a command that older members do not know may be written: one that met it in its log would have to stop. So
/// each member is asked for the newest commands that it knows, once, and the mapping remembers that all of them do.
/// Whoever is older then cannot become a member any more. Thread safe.
/// </summary>
internal sealed class MemberRelease(MemberCaller caller, MemberPoll poll, RemoteShard system) : ICommandGate
{
    /// <inheritdoc/>
    public async ValueTask<bool> IsKnownToAllAsync(int level, CancellationToken token)
    {
        await poll.RunOnceAsync(token).ConfigureAwait(false);

        // The first one has the settings, and is asked for above all.
        MetadataShardStatus[] led = [.. ShardsByTheirLeaders()];
        if (!led.Any(shard => shard.Shard == 0))
        {
            return false;
        }

        var members = led.SelectMany(shard => shard.Members).Distinct();
        int[] levels = await Task.WhenAll(members.Select(member => LevelOfAsync(member, token))).ConfigureAwait(false);
        return levels.Min() >= level;
    }

    /// <summary>Why a process cannot become a member; null when it can, as far as this goes.</summary>
    public async ValueTask<string?> FaultOfAsync(DataNodeId newcomer, CancellationToken token)
    {
        var query = new GetQuery(null, StateKeys.Setting(CommandLevel.SettingName));
        var page = await system.ReadAsync(query, token).ConfigureAwait(false);
        if (page.Error != MetadataError.None)
        {
            return $"The metadata store cannot say just now whether {newcomer} knows its commands: try again.";
        }

        return page.Rows.Count > 0 && await LevelOfAsync(newcomer, token).ConfigureAwait(false) < CommandLevel.Newest
            ? TooOld(newcomer)
            : null;
    }

    public static string TooOld(DataNodeId newcomer) =>
        $"{newcomer} does not answer, or runs a release that is too old for this metadata store: upgrade it first.";

    /// <summary>A removed member may still be configured, and believe that it has a part.</summary>
    private IEnumerable<MetadataShardStatus> ShardsByTheirLeaders() => caller.Directory.Members
        .Select(caller.Directory.StatusOf)
        .OfType<MetadataStatus>()
        .SelectMany(status => status.Shards.Where(shard => shard.Role == MetadataRole.Leader));

    /// <summary>0 for one that does not answer; the first releases answer that they do not know the question.</summary>
    private async Task<int> LevelOfAsync(DataNodeId member, CancellationToken token)
    {
        var reply = await caller.CallMemberAsync(member, new LevelRequest(), caller.Limits.Attempt, token)
            .ConfigureAwait(false);
        return reply is { Status: ReplyStatus.Done } ? ReplyCodec.TryReadLevel(reply.Payload) ?? 0 : 0;
    }
}
