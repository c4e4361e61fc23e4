using System.Collections.Concurrent;
using Ambry.Metadata;

namespace Ambry.Gateway.Minio;

/// <summary>
/// Decides where a listing may leave out tags and metadata, and remembers the listings that failed instead: `mc mirror`
/// ends with 0 after such a refusal, so only the status can show it. Thread safe.
/// </summary>
public sealed class WithheldDetails(GatewayOptions options, TimeProvider time)
{
    private const int RefusalsMax = 16;

    /// <summary>Covers the time between two runs of a nightly job.</summary>
    private static readonly TimeSpan RefusalLife = TimeSpan.FromHours(25);

    private readonly ConcurrentDictionary<ListingRefusal, long> _refusedAt = [];

    /// <summary>Those of the last day.</summary>
    public IEnumerable<ListingRefusal> Refusals =>
        _refusedAt.Where(one => time.GetElapsedTime(one.Value) < RefusalLife).Select(one => one.Key);

    /// <summary>Whether undo keeps what a client deletes in a bucket.</summary>
    internal bool HasUndo(BucketRecord bucket) =>
        options.Undo?.Policy is { Since: not null } policy && policy.RetentionOf(bucket) > TimeSpan.Zero;

    internal void Note(ListingRefusal refusal)
    {
        _refusedAt[refusal] = time.GetTimestamp();
        foreach (var old in _refusedAt.ToArray().OrderByDescending(one => one.Value).Skip(RefusalsMax))
        {
            _refusedAt.TryRemove(old);
        }
    }
}

/// <param name="Action">The right that the caller lacks.</param>
public sealed record ListingRefusal(string Bucket, string Caller, string Action);
