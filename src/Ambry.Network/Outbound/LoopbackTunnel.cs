using System.Net;
using System.Net.Sockets;

namespace Ambry.Network;

/// <summary>
/// Offers an open stream at a loopback port, for a library that opens its own sockets. Only the first connection gets
/// the stream. The port stays bound until disposal, so no other program can receive the library's bytes. Thread safe.
/// </summary>
public sealed class LoopbackTunnel : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _closing = new();
    private readonly Task _accepting;

    /// <param name="bytesMax">Ends the connection once a direction has carried more.</param>
    /// <param name="token">Ends the connection, and with it any call of the library.</param>
    /// <exception cref="IOException">No port is available.</exception>
    public LoopbackTunnel(Stream remote, long bytesMax, CancellationToken token)
    {
        try
        {
            _listener.Start();
        }
        catch (SocketException fault)
        {
            throw new IOException(fault.Message, fault);
        }

        Port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        _accepting = AcceptAsync(remote, bytesMax, token);
    }

    public int Port { get; }

    /// <summary>Call it after the library has closed its connection. The stream stays open.</summary>
    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _closing.Dispose();
    }

    private static async Task CopyAsync(Stream from, Stream to, long left, CancellationTokenSource both)
    {
        byte[] buffer = new byte[4096];
        try
        {
            while (await from.ReadAsync(buffer, both.Token) is > 0 and var count && (left -= count) >= 0)
            {
                await to.WriteAsync(buffer.AsMemory(0, count), both.Token);
            }
        }
        finally
        {
            await both.CancelAsync();
        }
    }

    private async Task AcceptAsync(Stream remote, long bytesMax, CancellationToken token)
    {
        Task? relay = null;
        while (!_closing.IsCancellationRequested)
        {
            try
            {
                Socket socket = await _listener.AcceptSocketAsync(_closing.Token);
                using Socket? surplus = relay is null ? null : socket;
                relay ??= RelayAsync(socket, remote, bytesMax, token);
            }
            catch (Exception fault) when (fault is SocketException or OperationCanceledException)
            {
                // The library waits until it is accepted, so a lack of file descriptors must not end the loop.
                await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, _closing.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        // The library has seen a failure as the end of its connection.
        await (relay ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task RelayAsync(Socket socket, Stream remote, long bytesMax, CancellationToken token)
    {
        await using var local = new NetworkStream(socket, ownsSocket: true);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(token, _closing.Token);
        socket.NoDelay = true;
        await Task.WhenAll(CopyAsync(local, remote, bytesMax, both), CopyAsync(remote, local, bytesMax, both));
    }
}
