using Ambry.Access;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// Warns of forwarded requests from a peer that is no trusted proxy. Any client can send such headers, so the log gets
/// one line an hour. Thread safe.
/// </summary>
public sealed class UnlistedProxies(GatewayOptions options, TimeProvider time, ILogger logger)
{
    private long _quietUntil = long.MinValue;

    /// <summary>Whether some policies may take a proxy's address for that of its clients.</summary>
    public bool MayMisleadPolicies => !options.AllPoliciesCheckForwarded
        && (options.TrustedProxies.Count == 0 || Volatile.Read(ref _quietUntil) != long.MinValue);

    public Forwarding? Parse(ForwardingHeaders claimed) => claimed.Parse(options);

    public void Note(HttpContext http)
    {
        if (!ClientOrigin.IsFromUnlistedProxy(http, options.TrustedProxies))
        {
            return;
        }

        var (now, until) = (time.GetTimestamp(), Volatile.Read(ref _quietUntil));
        var next = now + (TimeSpan.SecondsPerHour * time.TimestampFrequency);
        if (now >= until && Interlocked.CompareExchange(ref _quietUntil, next, until) == until)
        {
            Log.UnlistedProxy(logger, $"{ClientOrigin.Of(http, []).Address}");
        }
    }
}
