using System.Net;
using Ambry.S3.Auth;
using Ambry.S3.Errors;
using Microsoft.Extensions.Logging;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// Logs authentication failures: the first per key, address and reason immediately, and the rest as a summary a minute
/// later. The log gets only a few lines per minute at any failure rate. Thread safe, guarded by <c>_gate</c>.
/// </summary>
internal sealed class RefusedProofs : IDisposable
{
    /// <summary>The aggregation period.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    /// <summary>How many combinations of key, address and reason get their own lines per period.</summary>
    public const int LinesMax = 10;

    private readonly GatewayMetrics _metrics;
    private readonly ILogger _logger;
    private readonly ITimer _timer;
    private readonly Lock _gate = new();
    private readonly Dictionary<Refusal, long> _again = [];
    private long _others;
    private bool _isTimed;
    private int _hasExplained;

    public RefusedProofs(TimeProvider time, GatewayMetrics metrics, ILogger logger)
    {
        _metrics = metrics;
        _logger = logger;
        _timer = time.CreateTimer(_ => Flush(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <inheritdoc cref="GatewayOptions.ExplainsDefaultKey"/>
    public bool ExplainsDefaultKey { get; init; }

    public void AddAnonymous() => _metrics.Refused("Anonymous");

    /// <param name="accessKey">The claimed key; null for an anonymous request, which is only counted.</param>
    /// <param name="address">The remote address; null when unknown.</param>
    public void Add(string? accessKey, IPAddress? address, S3Exception fault)
    {
        if (accessKey is null)
        {
            AddAnonymous();
            return;
        }

        var error = fault.Error;
        _metrics.Refused(error.Code);

        if (ExplainsDefaultKey && accessKey == "minioadmin" && error == S3Errors.InvalidAccessKeyId
            && Interlocked.Exchange(ref _hasExplained, 1) == 0)
        {
            Log.DefaultKeyUnknown(_logger);
        }

        var from = address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address;
        var cause = fault.Extras.FirstOrDefault(extra => extra.Key == ProxyChanges.CauseElement).Value;
        var reason = cause is null ? error.Code : $"{error.Code} ({cause})";
        var refusal = new Refusal(ClaimedKey.ToLogText(accessKey, fault), from?.ToString() ?? "-", reason);
        lock (_gate)
        {
            if (!_isTimed)
            {
                _isTimed = true;
                _timer.Change(Period, Timeout.InfiniteTimeSpan);
            }

            if (_again.TryGetValue(refusal, out var count))
            {
                _again[refusal] = count + 1;
                return;
            }

            if (_again.Count == LinesMax)
            {
                _others++;
                return;
            }

            _again.Add(refusal, 0);
        }

        Log.ProofRefused(_logger, refusal.AccessKey, refusal.Address, refusal.Reason);
    }

    public void Dispose()
    {
        _timer.Dispose();
        Flush();
    }

    private void Flush()
    {
        KeyValuePair<Refusal, long>[] again;
        long others;
        lock (_gate)
        {
            again = [.. _again.Where(pair => pair.Value > 0)];
            others = _others;
            _again.Clear();
            _others = 0;
            _isTimed = false;
        }

        foreach (var (refusal, count) in again)
        {
            Log.ProofRefusedAgain(_logger, count, refusal.AccessKey, refusal.Address, refusal.Reason);
        }

        if (others > 0)
        {
            Log.OtherProofsRefused(_logger, others);
        }
    }

    private readonly record struct Refusal(string AccessKey, string Address, string Reason);
}
