using System.Buffers;
using System.Net;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Network;

/// <summary>The transport's dependencies. Immutable.</summary>
/// <param name="Time">The clock for all timeouts, which use timestamps, never the wall clock.</param>
/// <param name="Metrics">Null: nothing is counted.</param>
public sealed record NetworkServices(TimeProvider Time, ILogger Logger, NetworkMetrics? Metrics = null)
{
    /// <summary>Null if the process is never idle.</summary>
    public ProcessActivity? Activity { get; init; }

    /// <summary>The pool for received content.</summary>
    public MemoryPool<byte> Pool { get; init; } = MemoryPool<byte>.Shared;

    /// <summary>Looks up a host name, or throws a <see cref="System.Net.Sockets.SocketException"/>.</summary>
    public Func<string, Task<IPAddress[]>> Resolve { get; init; } = Dns.GetHostAddressesAsync;
}
