using DotNext.Net.Cluster;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// Decides how long a leader stays without answers from a majority, and logs the cause of every step-down. Staying
/// grants nothing: commits need a majority's logs, and reads need <see cref="LeaderReads"/>. Thread safe.
/// </summary>
internal sealed class Leadership(RaftGroup group, RaftGroupSetup setup, ILogger logger)
{
    public const string Stopping = "it is stopping";

    private volatile LedTerm? _led;

    /// <summary>
    /// Whether a majority has been silent for so long that it may have another leader. A command that this member
    /// refuses can be sent there, while one that it appends has an unknown outcome.
    /// </summary>
    public bool IsInDoubt => Silence > setup.Timing.ElectionMin;

    /// <summary>The time since the election, or since the last requests that a majority accepted.</summary>
    private TimeSpan Silence
    {
        get
        {
            if (_led is not { } led || setup.Members.Effective.Nodes.Count < 2)
            {
                return TimeSpan.Zero;
            }

            var confirmed = group.Reads.SinceConfirmed(led.Number);
            var elected = setup.Time.GetElapsedTime(led.ElectedAt);
            return confirmed < elected ? confirmed : elected;
        }
    }

    /// <summary>Follows the library's leadership, if it leads. May be called twice for one election.</summary>
    public void Watch(IConsensus cluster)
    {
        if (!cluster.IsLeader || (cluster.Leading is var leading && _led?.Leading == leading))
        {
            return;
        }

        var led = new LedTerm(group.State.Term, setup.Time.GetTimestamp(), leading);
        _led = led;
        leading.Register(() => LogStepDown(led));
    }

    /// <summary>Names the cause of a step-down that this member is about to request; null withdraws it.</summary>
    public void Intend(string? cause) => _led?.Intent = cause;

    /// <summary>Records a failed request. Returns false if the leader has waited long enough for a majority.</summary>
    public bool Tolerates(MemberUnavailableException failure)
    {
        _led?.LastFailure = failure;
        return Silence < setup.Timing.QuorumTimeout;
    }

    private static string Describe(MemberUnavailableException failure) =>
        $"{MemberSet.NodeOf(failure.Member.EndPoint)}: "
        + (failure.InnerException is OperationCanceledException ? "timeout" : failure.GetBaseException().Message);

    private void LogStepDown(LedTerm led)
    {
        if (group.State.Term > led.Number)
        {
            Log.Deposed(logger, setup.Shard, led.Number, $"another member has begun term {group.State.Term}");
        }
        else if (led.Intent is { } intent)
        {
            Log.Resigned(logger, setup.Shard, led.Number, intent);
        }
        else if (group.HasFailed || group.LacksState || group.State.IsStuck)
        {
            Log.Deposed(logger, setup.Shard, led.Number, "its log or its copy of the shard has failed");
        }
        else
        {
            string last = led.LastFailure is { } failure ? $" (last failure: {Describe(failure)})" : "";
            long silence = (long)Silence.TotalMilliseconds;
            Log.Deposed(logger, setup.Shard, led.Number, $"no majority has answered for {silence} ms{last}");
        }
    }

    private sealed class LedTerm(long number, long electedAt, CancellationToken leading)
    {
        public long Number => number;

        public long ElectedAt => electedAt;

        /// <summary>Cancelled when the library stops leading.</summary>
        public CancellationToken Leading => leading;

        public string? Intent { get; set; }

        public MemberUnavailableException? LastFailure { get; set; }
    }
}
