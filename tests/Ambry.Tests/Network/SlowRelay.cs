using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Ambry.Tests.Network;

/// <summary>A link to a port on loopback that carries so many bytes a second, for all connections together.</summary>
internal sealed class SlowRelay : IDisposable
{
    private const int BlockBytes = 16 * 1024;

    /// <summary>Holds two segments of the loopback, and little of a content.</summary>
    private const int SocketBufferBytes = 128 * 1024;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly SemaphoreSlim _link = new(1, 1);
    private readonly CancellationTokenSource _stopping = new();
    private readonly int _target;
    private readonly int _bytesPerSecond;
    private readonly PeriodicTimer _ticks = new(TimeSpan.FromMilliseconds(5));
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private double _freeAt;

    public SlowRelay(int target, int bytesPerSecond)
    {
        _target = target;
        _bytesPerSecond = bytesPerSecond;

        // What stands in this relay's own memory has arrived for the sender's system.
        _listener.Server.ReceiveBufferSize = SocketBufferBytes;
        _listener.Start();
        _ = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>Connections that were made so far.</summary>
    public int Accepted { get; private set; }

    public void Dispose()
    {
        _stopping.Cancel();
        _listener.Dispose();
        _ticks.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                TcpClient near = await _listener.AcceptTcpClientAsync();
                Accepted++;
                _ = RelayAsync(near);
            }
        }
        catch (Exception fault) when (fault is SocketException or ObjectDisposedException)
        {
            return;
        }
    }

    private async Task RelayAsync(TcpClient near)
    {
        using var far = new TcpClient { NoDelay = true, SendBufferSize = SocketBufferBytes };
        using (near)
        {
            near.SendBufferSize = SocketBufferBytes;
            await far.ConnectAsync(IPAddress.Loopback, _target);
            await Task.WhenAny(
                CopyAsync(near.GetStream(), far.GetStream()), CopyAsync(far.GetStream(), near.GetStream()));
        }
    }

    private async Task CopyAsync(NetworkStream source, NetworkStream target)
    {
        byte[] buffer = new byte[BlockBytes];
        try
        {
            for (int count; (count = await source.ReadAsync(buffer, _stopping.Token)) > 0;)
            {
                await PassAsync(count);
                await target.WriteAsync(buffer.AsMemory(0, count), _stopping.Token);
            }
        }
        catch (Exception fault) when (fault is IOException or ObjectDisposedException or OperationCanceledException)
        {
            return;
        }
    }

    /// <summary>Ends when the link has carried the bytes, after all that came before them.</summary>
    private async Task PassAsync(int bytes)
    {
        await _link.WaitAsync(_stopping.Token);
        try
        {
            // A tick comes late. The link makes up for that, or it would carry one block a tick at any rate.
            _freeAt = Math.Max(_freeAt, _clock.Elapsed.TotalSeconds - 0.01) + ((double)bytes / _bytesPerSecond);
            while (_clock.Elapsed.TotalSeconds < _freeAt)
            {
                await _ticks.WaitForNextTickAsync(_stopping.Token);
            }
        }
        finally
        {
            _link.Release();
        }
    }
}
