using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Serving;

/// <summary>
/// Collects the present states of versions or tombstones for one answer. It omits what is gone, and the buckets that
/// the group has deleted. One caller at a time.
/// </summary>
internal sealed class VersionSource(SiteServices services)
{
    /// <summary>A version with 10,000 parts has 1 MiB.</summary>
    private const int AnswerBytes = 2 << 20;

    private const int Lookups = 32;

    private readonly Dictionary<BucketId, BucketKey?> _buckets = [];
    private readonly List<SiteEntry> _entries = [];
    private long _bytes;

    public IReadOnlyList<SiteEntry> Entries => _entries;

    public bool GivesTickets { get; init; }

    public bool IsFull => _bytes >= AnswerBytes || _entries.Count >= services.Options.PageEntries;

    /// <summary>
    /// Adds the states of the first names, until the answer is full. Returns how many it has handled.
    /// </summary>
    /// <param name="names">One without a bucket is skipped.</param>
    public async ValueTask<int> AddAsync(IReadOnlyList<LocalName> names, bool ofRemovals, CancellationToken token)
    {
        int done = 0;
        while (done < names.Count && !IsFull)
        {
            int count = Math.Min(Math.Min(Lookups, services.Options.PageEntries), names.Count - done);
            var some = Enumerable.Range(done, count).Select(index => names[index]).ToArray();
            var states = await Task.WhenAll(some.Select(name => FindAsync(name, ofRemovals, token)));
            for (int i = 0; i < some.Length; i++)
            {
                if (states[i] is ({ } state, var ticket))
                {
                    await AddAsync(some[i], state, ticket, token);
                }
            }

            done += count;
        }

        return done;
    }

    public async ValueTask AddAsync(LocalName name, byte[] state, string? ticket, CancellationToken token)
    {
        var (bucket, key) = (name.Bucket!, name.Key);
        if (!_buckets.TryGetValue(bucket.Id, out var shared))
        {
            shared = BucketKey.Of(bucket);
            _buckets[bucket.Id] = shared = await services.IsDeletedAsync(shared, token) ? null : shared;
        }

        if (shared is not null)
        {
            _entries.Add(new SiteEntry(shared, key.Bytes.ToArray(), state, name.IsMarker, ticket));
            _bytes += key.Bytes.Length + state.Length;
        }
    }

    private async Task<(byte[]? State, string? Ticket)> FindAsync(
        LocalName name, bool ofRemovals, CancellationToken token)
    {
        if (name.Bucket is not { } bucket)
        {
            return default;
        }

        return ofRemovals && !name.IsMarker
            ? await services.Sites.FindTombstoneAsync(bucket, name.Key, name.Version!.Value, token) is { } tombstone
                ? (SiteCodec.Encode(tombstone), null)
                : default((byte[]?, string?))
            : await services.Sites.FindVersionAsync(bucket, name.Key, name.Version, token) is { } version
                ? (SiteCodec.Encode(version), HasTicket(version) ? $"{version.Blob.Id}" : null)
                : default;

        bool HasTicket(ObjectVersion found) => GivesTickets && found is { IsNull: true, IsDeleteMarker: false };
    }
}

/// <param name="Version">Null for the current one.</param>
/// <param name="IsMarker">See <see cref="SiteEntry"/>.</param>
internal readonly record struct LocalName(
    BucketRecord? Bucket, ObjectKey Key, VersionRef? Version, bool IsMarker = false);
