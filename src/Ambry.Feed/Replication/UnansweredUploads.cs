using Ambry.Metadata;

namespace Ambry.Feed.Replication;

/// <summary>
/// Remembers the uploads to one target that failed without a refusal. Such a request can still arrive, and cover a
/// newer version there. Thread safe, under <c>_gate</c>.
/// </summary>
internal sealed class UnansweredUploads
{
    /// <summary>An outage fails the same few uploads again and again.</summary>
    private const int CountMax = 4096;

    /// <summary>The times of the looks after the last attempt. Its signature expires before the last one.</summary>
    private static readonly TimeSpan[] Looks =
        [TimeSpan.FromSeconds(20), TimeSpan.FromMinutes(2), TimeSpan.FromMinutes(6), TimeSpan.FromMinutes(20)];

    private readonly Lock _gate = new();
    private readonly Dictionary<int, Dictionary<string, UnansweredUpload>> _byShard = [];

    public bool HasAny(int shard)
    {
        lock (_gate)
        {
            return _byShard.GetValueOrDefault(shard)?.Count > 0;
        }
    }

    public void Add(int shard, UnansweredUpload upload)
    {
        lock (_gate)
        {
            _byShard.TryAdd(shard, []);
            if (_byShard[shard].Remove(upload.Mark) || _byShard.Values.Sum(some => some.Count) < CountMax)
            {
                _byShard[shard][upload.Mark] = upload with { Key = new ObjectKey(upload.Key.Bytes.ToArray()) };
            }
        }
    }

    /// <summary>Returns the uploads whose keys need a look at the destination now.</summary>
    public UnansweredUpload[] TakeDue(int shard, DateTimeOffset now)
    {
        lock (_gate)
        {
            if (!_byShard.TryGetValue(shard, out var uploads))
            {
                return [];
            }

            UnansweredUpload[] due = [.. uploads.Values.Where(one => now - one.At >= Looks[one.LookCount])];
            foreach (UnansweredUpload upload in due)
            {
                uploads.Remove(upload.Mark);
                if (Looks.Count(after => now - upload.At >= after) is var count && count < Looks.Length)
                {
                    uploads[upload.Mark] = upload with { LookCount = count };
                }
            }

            return due;
        }
    }
}

/// <param name="Mark">See <see cref="ReplicaHeaders.MarkOf"/>.</param>
internal sealed record UnansweredUpload(BucketRecord Bucket, ObjectKey Key, string Mark, DateTimeOffset At)
{
    public int LookCount { get; init; }
}
