using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Ambry.Bench.Crowd;

/// <summary>
/// One slow client. Its own socket has the small buffers of a slow link; otherwise the kernel would buffer a whole
/// object.
/// </summary>
/// <param name="target">The signed path and query.</param>
/// <param name="number">Staggers the clients' timing.</param>
internal sealed class CrowdMember(Uri endpoint, CrowdShape shape, string target, int number)
{
    private const int SocketBufferBytes = 64 * 1024;

    /// <summary>How many times per second a client transfers data.</summary>
    private const int StepsPerSecond = 2;

    private static readonly byte[] Content = new byte[1 << 20];

    private readonly byte[] _buffer = new byte[Math.Max(1024, shape.BytesPerSecond / StepsPerSecond)];

    /// <summary>The first error status line, or why the connection ended.</summary>
    public string? Failure { get; private set; }

    /// <summary>Whether the client is transferring bytes; false while it is still queued.</summary>
    public bool HasBegun { get; private set; }

    public long MovedBytes { get; private set; }

    /// <summary>Reads or writes until cancelled.</summary>
    public async Task RunAsync(CancellationToken token)
    {
        try
        {
            await Task.Delay(TimeSpan.FromSeconds((double)number / shape.Clients), token);
            while (!token.IsCancellationRequested)
            {
                using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp)
                {
                    ReceiveBufferSize = SocketBufferBytes,
                    SendBufferSize = SocketBufferBytes,
                };
                await socket.ConnectAsync(IPEndPoint.Parse(endpoint.Authority), token);
                if (shape.IsUpload)
                {
                    await WriteAsync(socket, token);
                }
                else
                {
                    await ReadAsync(socket, token);
                }
            }
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            return;
        }
        catch (Exception fault) when (fault is SocketException or IOException)
        {
            Failure ??= token.IsCancellationRequested ? null : fault.Message;
        }
    }

    private async Task ReadAsync(Socket socket, CancellationToken token)
    {
        await SendHeadAsync(socket, "GET", length: null, token);
        await CheckAnswerAsync(socket, token);
        HasBegun = true;
        using var interval = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / StepsPerSecond));
        long rest = shape.ObjectBytes;
        while (rest > 0 && await interval.WaitForNextTickAsync(token))
        {
            int step = 0;
            while (step < _buffer.Length && rest > 0)
            {
                int read = await socket.ReceiveAsync(_buffer.AsMemory(step), token);
                if (read == 0)
                {
                    throw new IOException($"cut off with {rest} bytes to come");
                }

                step += read;
                rest -= read;
                MovedBytes += read;
            }
        }
    }

    private async Task WriteAsync(Socket socket, CancellationToken token)
    {
        await SendHeadAsync(socket, "PUT", shape.ObjectBytes, token);
        using var interval = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / StepsPerSecond));
        long rest = shape.ObjectBytes;
        while (rest > 0 && await interval.WaitForNextTickAsync(token))
        {
            if (socket.Available > 0)
            {
                // A response before the end of the upload can only be an error.
                await CheckAnswerAsync(socket, token);
            }

            int step = (int)Math.Min(rest, _buffer.Length);
            for (int sent = 0; sent < step;)
            {
                sent += await socket.SendAsync(Content.AsMemory(sent, step - sent), token);
            }

            rest -= step;
            MovedBytes += step;
            HasBegun = true;
        }

        await CheckAnswerAsync(socket, token);
    }

    private async Task SendHeadAsync(Socket socket, string method, long? length, CancellationToken token)
    {
        string extra = length is { } bytes
            ? string.Create(CultureInfo.InvariantCulture, $"Content-Length: {bytes}\r\n")
            : "";
        string head = $"{method} {target} HTTP/1.1\r\nHost: {endpoint.Authority}\r\nConnection: close\r\n{extra}\r\n";
        await socket.SendAsync(Encoding.ASCII.GetBytes(head), token);
    }

    /// <summary>The head arrives in one read; any body bytes with it are ignored.</summary>
    private async Task CheckAnswerAsync(Socket socket, CancellationToken token)
    {
        byte[] head = new byte[1024];
        int read = await socket.ReceiveAsync(head, token);
        string line = Encoding.ASCII.GetString(head, 0, read).Split('\r')[0];
        if (!line.StartsWith("HTTP/1.1 200", StringComparison.Ordinal))
        {
            Failure ??= line.Length == 0 ? "closed without an answer" : line;
            throw new IOException(Failure);
        }
    }
}
