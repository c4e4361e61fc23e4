using Ambry.Metadata.Raft.Remote;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// Bootstraps a member with an empty folder. If all initial members are new too, they form the group. Otherwise its
/// disk may have been wiped of entries that it acknowledged, so it stays a learner until it has caught up. Logs get
/// entries once a majority has started, so a member that checks while others are starting may also stay a learner. Used
/// once.
/// </summary>
internal sealed class FirstStart(MetadataNodeSetup setup, MemberComponents parts, ILogger logger)
{
    private static readonly TimeSpan AskLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AskPause = TimeSpan.FromMilliseconds(100);

    /// <summary>Completes when the case is determined; waits for unresponsive members.</summary>
    public async ValueTask RunAsync(CancellationToken token)
    {
        DataNodeId[] others =
        [
            .. parts.Members.Where(members => members.IsLearner)
                .SelectMany(members => members.Members.Nodes)
                .Distinct()
                .Where(node => node != setup.Self),
        ];
        if (others.Length == 0 || HasEntries() || parts.MembershipIndex > 0)
        {
            return;
        }

        bool hasLogged = false;
        while (true)
        {
            bool?[] areNew = await Task.WhenAll(others.Select(node => IsNewAsync(node, token))).ConfigureAwait(false);
            if (areNew.Contains(false))
            {
                Log.BecameLearner(logger, setup.Self.ToString());
                return;
            }

            if (Array.TrueForAll(areNew, isNew => isNew == true))
            {
                if (setup.RefuseEmptyGroup is not { } refuse)
                {
                    break;
                }

                refuse();
            }
            else if (!hasLogged)
            {
                Log.WaitingForFirstMembers(logger, setup.Self.ToString());
                hasLogged = true;
            }

            await Task.Delay(AskPause, setup.Time, token).ConfigureAwait(false);
        }

        foreach (var members in parts.Members)
        {
            await members.BecomeVoterAsync().ConfigureAwait(false);
        }
    }

    private bool HasEntries() =>
        Enumerable.Range(0, parts.Members.Count).Any(shard => parts.Logs.For(shard).LastIndex > 0);

    /// <summary>Returns null if the node does not respond.</summary>
    private async Task<bool?> IsNewAsync(DataNodeId node, CancellationToken token)
    {
        using var limit = new CancellationTokenSource(AskLimit, setup.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        try
        {
            var answer = await setup.Client.CallMetadataAsync(
                node, MetadataRequestCodec.Encode(new StatusRequest()), either.Token).ConfigureAwait(false);
            return answer.Error == PeerError.None
                && MetadataReply.TryDecode(answer.Body) is { Status: ReplyStatus.Done } reply
                && StatusCodec.TryRead(reply.Payload) is { } status
                && status.Shards.Count == parts.Members.Count
                    ? status.Shards.All(shard => shard.LastIndex == 0)
                    : null;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return null;
        }
    }
}
