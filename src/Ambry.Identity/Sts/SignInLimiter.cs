using System.Net;
using System.Net.Sockets;
using Ambry.Identity.External;

namespace Ambry.Identity.Sts;

/// <summary>
/// Bounds the failed sign-ins of each minute. An attempt counts before it is checked, so parallel guesses gain
/// nothing. No bound applies to a key alone: a stranger could then lock its owner out. Thread safe under <c>_gate</c>.
/// </summary>
internal sealed class SignInLimiter
{
    public const int FailuresOfKeyMax = 5;
    public const int FailuresOfAddressMax = 30;
    public const int CountersMax = 20_000;

    public static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Counter> _counters = [];
    private DateTimeOffset _sweptAt;

    public bool TryBegin(IPAddress? address, string accessKey, DateTimeOffset now)
    {
        (string ofAddress, string ofKey) = NamesOf(address, accessKey);
        lock (_gate)
        {
            SweepLocked(now);
            Counter all = _counters.GetValueOrDefault(ofAddress, new Counter(0, now));
            Counter same = _counters.GetValueOrDefault(ofKey, new Counter(0, now));
            if (all.Count >= FailuresOfAddressMax || same.Count >= FailuresOfKeyMax)
            {
                return false;
            }

            _counters[ofAddress] = all with { Count = all.Count + 1 };
            _counters[ofKey] = same with { Count = same.Count + 1 };
            return true;
        }
    }

    /// <summary>Takes back the one attempt, and no failure before it.</summary>
    public void Succeed(IPAddress? address, string accessKey)
    {
        (string ofAddress, string ofKey) = NamesOf(address, accessKey);
        lock (_gate)
        {
            foreach (string name in (string[])[ofAddress, ofKey])
            {
                if (_counters.Remove(name, out Counter counter) && counter.Count > 1)
                {
                    _counters[name] = counter with { Count = counter.Count - 1 };
                }
            }
        }
    }

    /// <summary>One IPv6 client usually has a whole /64.</summary>
    private static (string OfAddress, string OfKey) NamesOf(IPAddress? address, string accessKey)
    {
        string network = address?.AddressFamily == AddressFamily.InterNetworkV6
            ? Convert.ToHexString(address.GetAddressBytes(), 0, 8)
            : $"{address}";
        return (network, $"{network} {ExternalIdentity.KeyOf(accessKey)}");
    }

    private void SweepLocked(DateTimeOffset now)
    {
        // Refusing instead would let the owner of many addresses lock everybody out.
        if (_counters.Count >= CountersMax)
        {
            _counters.Clear();
        }

        if ((now - _sweptAt).Duration() < TimeSpan.FromSeconds(1))
        {
            return;
        }

        _sweptAt = now;
        foreach ((string name, _) in _counters.Where(pair => (now - pair.Value.Since).Duration() >= Window))
        {
            _counters.Remove(name);
        }
    }

    private readonly record struct Counter(int Count, DateTimeOffset Since);
}
