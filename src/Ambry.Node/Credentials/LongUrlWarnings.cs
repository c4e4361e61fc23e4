using Microsoft.Extensions.Logging;

namespace Ambry.Node.Credentials;

/// <summary>Warns of version 2 URLs that stay valid for more than a year, at most once an hour. Thread safe.</summary>
/// <param name="setting">The key or flag that sets a bound.</param>
internal sealed class LongUrlWarnings(string setting, TimeProvider time, ILogger logger)
{
    /// <summary>A leap year, and a day for the signer's clock.</summary>
    private static readonly TimeSpan UsualLife = TimeSpan.FromDays(367);

    private static readonly TimeSpan Pause = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();

    // Guarded by _gate.
    private long? _warnedAt;

    public void OnUrl(string accessKey, DateTimeOffset expiry)
    {
        if (expiry - time.GetUtcNow() <= UsualLife)
        {
            return;
        }

        lock (_gate)
        {
            if (_warnedAt is { } last && time.GetElapsedTime(last) < Pause)
            {
                return;
            }

            _warnedAt = time.GetTimestamp();
        }

        Log.LongUrl(logger, accessKey, expiry, setting);
    }
}
