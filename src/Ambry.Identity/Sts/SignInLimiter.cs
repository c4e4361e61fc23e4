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

    /// <summary>Anybody in the inner network can claim to be a proxy, so all its clients count as this many.</summary>
    public const int ClientsOfProxy = 10;

    public const int CountersMax = 20_000;

    public static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Counter> _counters = [];
    private DateTimeOffset _sweptAt;

    /// <param name="claimed">The client that an unlisted proxy at the address names.</param>
    public bool TryBegin(IPAddress? address, string accessKey, DateTimeOffset now, IPAddress? claimed = null)
    {
        (string Name, int CountMax)[] bounds = BoundsOf(address, claimed, accessKey);
        lock (_gate)
        {
            SweepLocked(now);
            if (bounds.Any(bound => _counters.GetValueOrDefault(bound.Name).Count >= bound.CountMax))
            {
                return false;
            }

            foreach ((string name, _) in bounds)
            {
                Counter counter = _counters.GetValueOrDefault(name, new Counter(0, now));
                _counters[name] = counter with { Count = counter.Count + 1 };
            }

            return true;
        }
    }

    /// <summary>Takes back the one attempt, and no failure before it.</summary>
    public void Succeed(IPAddress? address, string accessKey, IPAddress? claimed = null)
    {
        (string Name, int CountMax)[] bounds = BoundsOf(address, claimed, accessKey);
        lock (_gate)
        {
            foreach ((string name, _) in bounds)
            {
                if (_counters.Remove(name, out Counter counter) && counter.Count > 1)
                {
                    _counters[name] = counter with { Count = counter.Count - 1 };
                }
            }
        }
    }

    private static (string Name, int CountMax)[] BoundsOf(IPAddress? address, IPAddress? claimed, string accessKey)
    {
        (string peer, string key) = (NetworkOf(address), ExternalIdentity.KeyOf(accessKey));
        return claimed is null
            ? Of(peer, 1)
            : [.. Of($"{peer} for {NetworkOf(claimed)}", 1), .. Of($"{peer} for all", ClientsOfProxy)];

        (string, int)[] Of(string name, int clients) =>
            [(name, clients * FailuresOfAddressMax), ($"{name} {key}", clients * FailuresOfKeyMax)];
    }

    /// <summary>One IPv6 client usually has a whole /64.</summary>
    private static string NetworkOf(IPAddress? address) => address?.AddressFamily == AddressFamily.InterNetworkV6
        ? Convert.ToHexString(address.GetAddressBytes(), 0, 8)
        : $"{address}";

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
