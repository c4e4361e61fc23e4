using System.Diagnostics.Metrics;
using System.Net;
using Ambry.Gateway;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Connections;

/// <summary>
/// Logs rejected requests: the first per address immediately, the rest as one line per minute, so that guessing
/// credentials cannot flood the log. All are counted. Thread safe: <c>_gate</c> guards the counts.
/// </summary>
internal sealed class RefusalLog(string listener, ListenerMetrics metrics, TimeProvider time, ILogger logger)
    : IDisposable
{
    /// <summary>Addresses beyond this count are logged together.</summary>
    private const int OriginsMax = 1000;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Origin, Refusal Reason), long> _more = [];
    private ITimer? _tick;

    /// <summary>Creates an app's log, which writes its pending counts when the app stops.</summary>
    public static RefusalLog Create(string listener, WebApplication app, ILoggerFactory logs)
    {
        var metrics = new ListenerMetrics(app.Services.GetRequiredService<IMeterFactory>());
        var log = new RefusalLog(listener, metrics, TimeProvider.System, logs.CreateLogger("Ambry.Host.Access"));
        app.Lifetime.ApplicationStopped.Register(log.Dispose);
        return log;
    }

    public void Note(IPAddress? address, Refusal reason)
    {
        metrics.Refused(listener, reason);
        (string, Refusal) key = (address?.ToString() ?? "an unknown address", reason);
        lock (_gate)
        {
            if (_more.Count >= OriginsMax && !_more.ContainsKey(key))
            {
                key = ("other addresses", reason);
            }

            if (_more.TryGetValue(key, out long count))
            {
                _more[key] = count + 1;
                return;
            }

            _more[key] = 0;
            _tick ??= time.CreateTimer(_ => LogSuppressed(), null, Window, Window);
        }

        Log.Refused(logger, listener, 1, key.Item1, reason);
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _tick?.Dispose();
        }

        LogSuppressed();
    }

    /// <summary>
    /// Drops addresses that were quiet for a window, so that their next rejection is logged immediately.
    /// </summary>
    private void LogSuppressed()
    {
        KeyValuePair<(string Origin, Refusal Reason), long>[] ended;
        lock (_gate)
        {
            ended = [.. _more];
            _more.Clear();
            foreach (var (key, _) in ended.Where(pair => pair.Value > 0))
            {
                _more[key] = 0;
            }

            if (_more.Count == 0)
            {
                _tick?.Dispose();
                _tick = null;
            }
        }

        foreach (var ((origin, reason), count) in ended.Where(pair => pair.Value > 0))
        {
            Log.Refused(logger, listener, count, origin, reason);
        }
    }
}
