using System.Net;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Network;

/// <summary>Messages of the transport between nodes, ids 4700 to 4799.</summary>
internal static partial class Log
{
    [LoggerMessage(4700, LogLevel.Information, "Peers are answered at {Address}")]
    public static partial void Listening(ILogger logger, IPEndPoint address);

    [LoggerMessage(4701, LogLevel.Information, "Draining: {Connections} connections are asked to close")]
    public static partial void Draining(ILogger logger, int connections);

    [LoggerMessage(4702, LogLevel.Warning, "{Connections} connections did not drain in time and are cut off")]
    public static partial void DrainOverdue(ILogger logger, int connections);

    [LoggerMessage(4703, LogLevel.Error, "A connection could not be accepted")]
    public static partial void AcceptFailed(ILogger logger, Exception exception);

    [LoggerMessage(4704, LogLevel.Warning, "{Remote} is turned away: {Limit} connections are open already")]
    public static partial void TooManyConnections(ILogger logger, EndPoint? remote, int limit);

    [LoggerMessage(4705, LogLevel.Warning, "A connection from {Address} is refused: {Reason}")]
    public static partial void PeerRefused(ILogger logger, IPAddress address, string reason);

    [LoggerMessage(4706, LogLevel.Debug, "The connection of {Remote} broke")]
    public static partial void ConnectionBroken(ILogger logger, Exception exception, EndPoint? remote);

    [LoggerMessage(
        4707, LogLevel.Warning, "{More} more connections from {Address} were refused; of the last one: {Reason}")]
    public static partial void PeersRefused(ILogger logger, IPAddress address, int more, string reason);

    [LoggerMessage(4708, LogLevel.Warning, "{Remote} is cut off: {Reason}")]
    public static partial void CutOff(ILogger logger, EndPoint? remote, string reason);

    [LoggerMessage(4709, LogLevel.Error, "{Operation} failed for a reason of our own")]
    public static partial void RequestFailed(ILogger logger, Exception exception, string operation);

    [LoggerMessage(4710, LogLevel.Warning, "{Remote} gets no stream: {Limit} are open already")]
    public static partial void TooManyStreams(ILogger logger, EndPoint? remote, int limit);

    [LoggerMessage(4750, LogLevel.Debug, "{Peer} could not be reached")]
    public static partial void ConnectFailed(ILogger logger, Exception exception, DataNodeId peer);

    [LoggerMessage(4751, LogLevel.Debug, "The connection to {Peer} broke")]
    public static partial void PeerLost(ILogger logger, Exception exception, DataNodeId peer);

    [LoggerMessage(4752, LogLevel.Debug, "{Peer} is silent: its connection is given up")]
    public static partial void PeerSilent(ILogger logger, DataNodeId peer);

    [LoggerMessage(4753, LogLevel.Warning, "{Peer} fails: it is left alone for {Seconds:0.0} s")]
    public static partial void BreakerOpened(ILogger logger, DataNodeId peer, double seconds);

    [LoggerMessage(4756, LogLevel.Debug, "{Peer} still fails: it is left alone for another {Seconds:0.0} s")]
    public static partial void BreakerOpenedAgain(ILogger logger, DataNodeId peer, double seconds);

    [LoggerMessage(4754, LogLevel.Information, "{Peer} answers again")]
    public static partial void BreakerClosed(ILogger logger, DataNodeId peer);

    [LoggerMessage(
        4758,
        LogLevel.Warning,
        "{Peer} does not prove that it belongs to the cluster ({Outcome}), and is spoken to all the same")]
    public static partial void PeerUnproven(ILogger logger, DataNodeId peer, ProofOutcome outcome);

    [LoggerMessage(
        4759, LogLevel.Warning, "{Peer} does not prove that it belongs to the cluster ({Outcome}): it is not asked")]
    public static partial void PeerNotBelonging(ILogger logger, DataNodeId peer, ProofOutcome outcome);

    [LoggerMessage(4760, LogLevel.Information, "{Peer} proves that it belongs to the cluster")]
    public static partial void PeerBelongs(ILogger logger, DataNodeId peer);

    [LoggerMessage(4761, LogLevel.Information, "The certificate of {File}, number {Serial}, is good until {End:u}")]
    public static partial void CertificateTaken(ILogger logger, string file, string serial, DateTime end);

    [LoggerMessage(4762, LogLevel.Warning, "The certificate of {File} ends at {End:u}: renew it")]
    public static partial void CertificateEndsSoon(ILogger logger, string file, DateTime end);

    [LoggerMessage(4763, LogLevel.Warning, "The certificate of {File} stays as it was: {Fault}")]
    public static partial void CertificateKept(ILogger logger, string file, string fault);

    [LoggerMessage(
        4764,
        LogLevel.Warning,
        "The certificate of {File} names no role: anybody who has it may ask for everything. 'ambryctl cert node "
        + "--role' makes one that does")]
    public static partial void CertificateWithoutRole(ILogger logger, string file);

    [LoggerMessage(4757, LogLevel.Debug, "{Peer} took no stream")]
    public static partial void StreamRefused(ILogger logger, Exception exception, DataNodeId peer);

    [LoggerMessage(4755, LogLevel.Error, "A sweep over the connections failed")]
    public static partial void SweepFailed(ILogger logger, Exception exception);
}
