using Ambry.Metadata.Raft;
using Ambry.Network;

namespace Ambry.Configuration;

/// <summary>
/// The timeouts between nodes, and their keys. The longer timeouts of the transport and of the metadata client follow
/// these two, so that none ends a call first. Immutable.
/// </summary>
internal sealed record PeerTimeouts(TimeSpan Answer, TimeSpan Connect)
{
    public static readonly SettingsKey<TimeSpan> AnswerKey = Key(
        "peers.answerTimeout",
        "2s",
        "2m",
        "How long a node waits for another node's answer to a small request; by default twice "
        + "`metadata.electionTimeout`. A transfer of content may stall 2.5 times as long. More suits slow disks and "
        + "busy machines; a hung node then delays requests for longer.");

    public static readonly SettingsKey<TimeSpan> ConnectKey = Key(
        "peers.connectTimeout",
        "1s",
        "1m",
        "How long a node waits for another node to accept a connection; by default half of "
        + "`metadata.electionTimeout`.");

    /// <summary>For the default election timeout.</summary>
    public static readonly PeerTimeouts Default = For(TimeSpan.FromSeconds(1));

    /// <summary>How long an unused connection stays open. No key sets it.</summary>
    public TimeSpan Idle { get; init; } = new TcpPeerClientOptions().IdleTimeout;

    private TimeSpan Stall => Answer * 2.5;

    public static PeerTimeouts Read(SettingsReader settings)
    {
        PeerTimeouts derived = For(settings.Get(MetadataSettings.ElectionTimeoutKey));
        (TimeSpan answer, TimeSpan connect) = (settings.Get(AnswerKey), settings.Get(ConnectKey));
        return new PeerTimeouts(
            answer == TimeSpan.Zero ? derived.Answer : answer, connect == TimeSpan.Zero ? derived.Connect : connect);
    }

    public TcpPeerClientOptions Apply(TcpPeerClientOptions options) => options with
    {
        ConnectTimeout = Connect,
        RequestTimeout = Answer,
        StallTimeout = Stall,
        IdleTimeout = Idle,
        StreamTimeout = Max(options.StreamTimeout, Connect * 2),
        MetadataTimeout = Max(options.MetadataTimeout, Stall),
    };

    public PeerListenerOptions Apply(PeerListenerOptions options) => options with
    {
        BeginTimeout = Max(options.BeginTimeout, Connect + Answer),
        ReceiveTimeout = Stall * 2,
        WriteTimeout = Stall * 2,
    };

    /// <summary>A call outlasts a failover, which takes up to three election timeouts.</summary>
    public ClusterMetadataSetup ApplyToCalls(ClusterMetadataSetup setup) => setup with
    {
        AttemptTimeout = Answer,
        CallTimeout = Max(Stall, setup.ElectionTimeout * 5),
    };

    /// <summary>A duration that reads as zero when it is absent.</summary>
    private static SettingsKey<TimeSpan> Key(string name, string least, string most, string meaning) =>
        SettingsKeys.Duration(name, null, least, most, meaning) with { Absent = TimeSpan.Zero };

    private static PeerTimeouts For(TimeSpan election) => new(election * 2, election / 2);

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
