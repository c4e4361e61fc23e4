using System.Net;
using Ambry.Metadata.Raft.Groups;
using Ambry.Protocol;
using DotNext.Net.Cluster;

namespace Ambry.Testing.Metadata.Consensus;

/// <summary>Another member, over one connection with one request at a time. Thread safe.</summary>
internal sealed class StandInPeer(RaftGroupSetup setup, DataNodeId node) : IClusterMember, IDisposable
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private Stream? _stream;

    public event Action<ClusterMemberStatusChangedEventArgs> MemberStatusChanged
    {
        add => throw new NotSupportedException();
        remove => throw new NotSupportedException();
    }

    public DataNodeId Node => node;

    public EndPoint EndPoint => MemberSet.EndOf(node);

    public bool IsLeader => false;

    public bool IsRemote => true;

    public ClusterMemberStatus Status { get; private set; }

    /// <exception cref="MemberUnavailableException">The connection broke, or the answer is late.</exception>
    public async ValueTask<StandInMessage> CallAsync(StandInMessage request, CancellationToken token)
    {
        await _turn.WaitAsync(token);
        using var late = new CancellationTokenSource(setup.Timing.RequestTimeout, setup.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, late.Token);
        try
        {
            Stream stream = _stream ??= await setup.Client.OpenStreamAsync(node, setup.Shard, either.Token);
            Heartbeat.NoteSending(node);
            await request.WriteAsync(stream, either.Token);
            StandInMessage answer = await StandInMessage.TryReadAsync(stream, either.Token)
                ?? throw new IOException("The connection is closed.");
            Status = ClusterMemberStatus.Available;
            return answer;
        }
        catch (Exception fault) when (fault is IOException or OperationCanceledException)
        {
            Dispose();
            token.ThrowIfCancellationRequested();
            Status = ClusterMemberStatus.Unavailable;
            throw new MemberUnavailableException(this, "The member does not answer.", fault);
        }
        finally
        {
            _turn.Release();
        }
    }

    public ValueTask<IReadOnlyDictionary<string, string>> GetMetadataAsync(bool refresh, CancellationToken token) =>
        throw new NotSupportedException();

    public Task<bool> ResignAsync(CancellationToken token) => throw new NotSupportedException();

    /// <summary>Closes the connection. The next call opens another.</summary>
    public void Dispose() => Interlocked.Exchange(ref _stream, null)?.Dispose();
}
