using Ambry.Metadata;

namespace Ambry.Gateway.Limits;

/// <summary>The token buckets of one rule; null for no limit.</summary>
internal sealed class RuleRates(RateRule rule)
{
    public RateRule Rule => rule;

    public Rate? Requests { get; } = Create(rule.Requests);

    public Rate? Upload { get; } = Create(rule.UploadBytes);

    public Rate? Download { get; } = Create(rule.DownloadBytes);

    public IEnumerable<Rate> All => new[] { Requests, Upload, Download }.OfType<Rate>();

    private static Rate? Create(long? perSecond) => perSecond > 0 ? new Rate(perSecond.Value) : null;
}

/// <summary>
/// This gateway's rate limits; see ADR 0099. Without rules it runs no timer, and a request reads one field. Thread
/// safe: <c>_gate</c> guards the replacement of the rules.
/// </summary>
/// <param name="time">Only runs the timer. The limiters read the system's clock.</param>
public sealed class RateLimits(TimeProvider time) : IDisposable
{
    private static readonly TimeSpan ReplenishInterval = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new();
    private volatile Dictionary<(string Scope, string Id), RuleRates> _rules = [];
    private ITimer? _timer;
    private ulong _version;

    internal bool IsOn => _rules.Count > 0;

    /// <summary>Keeps the present rules if the stored ones are unreadable.</summary>
    public void Take(Setting? stored)
    {
        if (stored is not null && RateRule.TryRead(stored) is { } all)
        {
            Apply(all, stored.Version);
        }
    }

    public void Dispose() => Apply([], ulong.MaxValue);

    internal RuleRates? Find(string scope, string? id) => id is null ? null : _rules.GetValueOrDefault((scope, id));

    /// <summary>An unchanged rule keeps its tokens.</summary>
    internal void Apply(IEnumerable<RateRule> rules, ulong version)
    {
        lock (_gate)
        {
            if (version <= _version)
            {
                return;
            }

            var former = _rules.Values;
            _version = version;
            _rules = rules.DistinctBy(rule => (rule.Scope, rule.Id)).ToDictionary(
                rule => (rule.Scope, rule.Id),
                rule => Find(rule.Scope, rule.Id) is { } known && known.Rule == rule ? known : new RuleRates(rule));
            foreach (var rate in former.Except(_rules.Values).SelectMany(rule => rule.All))
            {
                rate.Dispose();
            }

            Rate[] rates = [.. _rules.Values.SelectMany(rule => rule.All)];
            _timer?.Dispose();
            _timer = rates.Length == 0 ? null : time.CreateTimer(
                _ => Array.ForEach(rates, rate => rate.Replenish()), null, ReplenishInterval, ReplenishInterval);
        }
    }
}
