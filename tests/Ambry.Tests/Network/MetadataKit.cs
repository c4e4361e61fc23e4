using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Ambry.Network;
using Ambry.Protocol;

namespace Ambry.Tests.Network;

/// <summary>A listener over a mapping that answers what it is asked, and clients of it, on loopback.</summary>
internal sealed class MetadataKit : IAsyncDisposable
{
    private readonly List<IAsyncDisposable> _open = [];

    public MetadataKit(
        Func<PeerListenerOptions, PeerListenerOptions>? listener = null, IPeerService? blobs = null)
    {
        var options = new PeerListenerOptions { Listen = new IPEndPoint(IPAddress.Loopback, 0) };
        Listener = new PeerListener(
            listener?.Invoke(options) ?? options, blobs, Service, NetworkKit.Services());
        Listener.Start();
        Node = new DataNodeId("127.0.0.1", Listener.LocalEndPoint.Port);
        _open.Add(Listener);
    }

    public EchoMetadataService Service { get; } = new();

    public PeerListener Listener { get; }

    public DataNodeId Node { get; }

    public static byte[] Bytes(int length)
    {
        byte[] bytes = new byte[length];
        new Random(length).NextBytes(bytes);
        return bytes;
    }

    public TcpPeerClient Client(Func<TcpPeerClientOptions, TcpPeerClientOptions>? options = null)
    {
        var defaults = new TcpPeerClientOptions
        {
            RequestTimeout = NetworkKit.Patience,
            ConnectTimeout = NetworkKit.Patience,
            StreamTimeout = NetworkKit.Patience,
        };
        var client = new TcpPeerClient(options?.Invoke(defaults) ?? defaults, NetworkKit.Services());
        _open.Add(client);
        return client;
    }

    public async Task<RawPeer> ConnectAsync()
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(Listener.LocalEndPoint);
        return new RawPeer(socket);
    }

    public async ValueTask DisposeAsync()
    {
        Service.Release();
        for (int i = _open.Count - 1; i >= 0; i--)
        {
            await _open[i].DisposeAsync();
        }
    }
}

/// <summary>Answers requests with themselves and echoes streams. Thread safe.</summary>
internal sealed class EchoMetadataService : IMetadataService
{
    private TaskCompletionSource? _held;
    private int _calls;

    public int Calls => Volatile.Read(ref _calls);

    public ConcurrentQueue<int> Channels { get; } = new();

    /// <summary>Whether streams are served.</summary>
    public bool Serves { get; set; } = true;

    /// <summary>Requests wait until <see cref="Release"/>.</summary>
    public void Hold() => _held = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Release() => _held?.TrySetResult();

    public async ValueTask<MetadataAnswer> CallMetadataAsync(ReadOnlyMemory<byte> request, CancellationToken token)
    {
        Interlocked.Increment(ref _calls);
        if (_held is { } held)
        {
            await held.Task.WaitAsync(token);
        }

        return new MetadataAnswer(PeerError.None, request.ToArray());
    }

    /// <summary>Gateways may not ask for what begins with a zero.</summary>
    public bool Allows(PeerRoles caller, ReadOnlyMemory<byte> request) =>
        caller != PeerRoles.Gateway || request.Span is not [0, ..];

    public async Task ServeStreamAsync(int channel, Stream stream, CancellationToken token)
    {
        Channels.Enqueue(channel);
        byte[] buffer = new byte[4096];
        while (Serves && await stream.ReadAsync(buffer, token) is > 0 and var count)
        {
            await stream.WriteAsync(buffer.AsMemory(0, count), token);
        }
    }
}
