using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;
using Ambry.Disks;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Serving;

/// <summary>Reports the life cycle to systemd, as sd_notify(3) does, when NOTIFY_SOCKET is set. Stateless.</summary>
internal static class ServiceManager
{
    private const string Variable = "NOTIFY_SOCKET";

    /// <summary>The unit's own limit of 30 minutes, counted from the last progress.</summary>
    private const string Extension = "EXTEND_TIMEOUT_USEC=1800000000";

    /// <summary>Below systemd's default limit of 90 seconds.</summary>
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(30);

    /// <summary>A manager that does not read its socket must not delay the drain.</summary>
    private static readonly TimeSpan SendLimit = TimeSpan.FromSeconds(1);

    /// <summary>Reports READY once S3 is served, waits for the stop, and reports STOPPING.</summary>
    /// <param name="gateway">Null when this process serves no S3 clients.</param>
    public static async Task ReportUntilStopAsync(
        Func<string, string?> variables, LateGateway? gateway, ILogger logger, CancellationToken stop)
    {
        string? socket = variables(Variable);
        Task stopped = ProcessLife.WaitAsync(stop);

        // In a cluster the listener answers 503 until the metadata store has a majority.
        await Task.WhenAny(gateway?.Opening ?? Task.CompletedTask, stopped);
        if (gateway is not { IsOpen: false })
        {
            await SendAsync(socket, "READY=1", logger);
        }

        await stopped;
        await SendAsync(socket, "STOPPING=1", logger);
    }

    /// <summary>Runs an opening, and extends the start's timeout for as long as it reads from its disks.</summary>
    /// <param name="open">Passes each disk through the given layer.</param>
    public static async Task<T> ExtendWhileReadingAsync<T>(
        Func<Func<IFolderDisk, IFolderDisk>, Task<T>> open,
        Func<string, string?> variables,
        TimeProvider time,
        ILogger logger)
    {
        ConcurrentQueue<IFolderDisk>? disks = [];
        long reported = 0;
        try
        {
            // A timer, because the opening may block its thread for long.
            await using ITimer timer = time.CreateTimer(Report, null, ProgressInterval, ProgressInterval);
            return await open(disk =>
            {
                disks?.Enqueue(disk);
                return disk;
            });
        }
        finally
        {
            disks = null;
        }

        void Report(object? state)
        {
            long readAt = disks?.Select(disk => disk.ReadAt).DefaultIfEmpty().Max() ?? 0;
            if (Interlocked.Exchange(ref reported, readAt) < readAt)
            {
                _ = SendAsync(variables(Variable), Extension, logger);
            }
        }
    }

    private static async Task SendAsync(string? address, string state, ILogger logger)
    {
        if (string.IsNullOrEmpty(address))
        {
            return;
        }

        try
        {
            // A leading @ stands for the zero byte of an abstract socket's name.
            var manager = new UnixDomainSocketEndPoint(address[0] == '@' ? $"\0{address[1..]}" : address);
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            using var limit = new CancellationTokenSource(SendLimit, TimeProvider.System);
            await socket.SendToAsync(Encoding.ASCII.GetBytes(state), manager, limit.Token);
        }
        catch (Exception fault) when (fault is SocketException or ArgumentException or OperationCanceledException)
        {
            Log.ServiceManagerUnreached(logger, state, fault.Message);
        }
    }
}
