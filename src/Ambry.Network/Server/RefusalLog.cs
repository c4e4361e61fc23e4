using System.Net;
using Microsoft.Extensions.Logging;

namespace Ambry.Network;

/// <summary>
/// Logs refused connections: the first from an address at once, then a count every minute, so that connection attempts
/// cannot flood the log. Thread safe; state guarded by <c>_gate</c>.
/// </summary>
internal sealed class RefusalLog(ILogger logger, TimeProvider time)
{
    /// <summary>The most addresses tracked individually. Further ones are reported together.</summary>
    private const int MaxAddresses = 256;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<IPAddress, Refused> _refused = [];

    public void Note(IPAddress address, string reason)
    {
        lock (_gate)
        {
            if (!_refused.ContainsKey(address) && _refused.Count >= MaxAddresses)
            {
                address = IPAddress.Any;
            }

            if (_refused.TryGetValue(address, out Refused? known))
            {
                known.More++;
                known.Reason = reason;
                return;
            }

            _refused.Add(address, new Refused { Since = time.GetTimestamp(), Reason = reason });
        }

        Log.PeerRefused(logger, address, reason);
    }

    /// <summary>Logs the counts whose minute has ended.</summary>
    public void Sweep(long now)
    {
        List<(IPAddress Address, int More, string Reason)>? due = null;
        lock (_gate)
        {
            foreach ((IPAddress address, Refused refused) in _refused)
            {
                if (time.GetElapsedTime(refused.Since, now) < Period)
                {
                    continue;
                }

                if (refused.More == 0)
                {
                    _refused.Remove(address);
                    continue;
                }

                (due ??= []).Add((address, refused.More, refused.Reason));
                refused.More = 0;
                refused.Since = now;
            }
        }

        foreach ((IPAddress address, int more, string reason) in due ?? [])
        {
            Log.PeersRefused(logger, address, more, reason);
        }
    }

    private sealed class Refused
    {
        public required long Since { get; set; }

        public required string Reason { get; set; }

        public int More { get; set; }
    }
}
