using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;

namespace Ambry.Feed.Replication;

/// <summary>
/// Keeps the review of all replication rules, and shows the other sites which buckets have rules here. Thread safe.
/// </summary>
internal sealed class RuleWatch(FeedServices services)
{
    /// <summary>A rule without an author is decided for every user, so reviews get only a share of the time.</summary>
    private const double TimeShare = 0.02;

    /// <summary>`mc replicate add` defines the target first, and older scripts do so in a step of their own.</summary>
    private static readonly TimeSpan UnusedMax = TimeSpan.FromHours(1);

    private volatile Review? _last;

    // By revision. Only the worker uses it.
    private Dictionary<Guid, long> _unusedSince = [];

    public async ValueTask<IReadOnlyList<RuleDoubt>> ListAsync(CancellationToken token)
    {
        if (_last is { } last && services.Time.GetElapsedTime(last.Began) * TimeShare < last.Cost)
        {
            return last.Doubts;
        }

        var (began, doubts) = (services.Time.GetTimestamp(), new List<RuleDoubt>());
        foreach (BucketRecord bucket in await services.Metadata.ListBucketsAsync(token))
        {
            token.ThrowIfCancellationRequested();
            doubts.AddRange(await services.Gateway.InProcess.ReplicationReview.ListAsync(bucket, token));
        }

        _last = new Review(doubts, began, services.Time.GetElapsedTime(began));
        services.Metrics.Reviewed(doubts.Sum(doubt => doubt.Rules));
        return doubts;
    }

    /// <summary>Makes the root the author of a bucket's rules.</summary>
    /// <exception cref="IOException">They cannot be stored now.</exception>
    public async Task ConfirmAsync(ReplicatedBucket source, CancellationToken token)
    {
        var stored = source.Rules.ToStored(rule => rule with { Author = RuleAuthor.Of(services.Root.Principal) });
        await SetAsync(source.Bucket, BucketSettingNames.Replication, stored, token);
        await SetAsync(source.Bucket, BucketSettingNames.ReplicaWriters, null, token);
        _last = null;
    }

    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        if (!services.Feed.IsOn)
        {
            return 0;
        }

        try
        {
            await ListAsync(token);
            await RemoveUnusedAsync(token);
            if (services.Sites?.Place is { } place)
            {
                await AnnounceAsync(place.Number, token);
            }
        }
        catch (IOException fault)
        {
            // Other workers log that the metadata store or the primary site is unavailable.
            WorkerStatus.Fail(fault.Message);
        }

        return 0;
    }

    /// <summary>A target of `mc replicate` ends with its rules or its bucket, and its keys with it.</summary>
    private async Task RemoveUnusedAsync(CancellationToken token)
    {
        var unused = (await services.Catalog.ListAsync(token)).Where(one => one.Minio?.Source is not null).ToList();
        foreach (BucketRecord bucket in unused is [] ? [] : await services.Metadata.ListBucketsAsync(token))
        {
            var source = await ReplicatedBucket.FindAsync(services.Metadata, bucket, token);
            unused.RemoveAll(target => source?.Names(target.Name) == true);
        }

        _unusedSince = unused.ToDictionary(
            one => one.Revision, one => _unusedSince.GetValueOrDefault(one.Revision, services.Time.GetTimestamp()));
        foreach (var old in unused.Where(one => services.Time.GetElapsedTime(_unusedSince[one.Revision]) > UnusedMax))
        {
            await services.RemoveTargetAsync(old.Name, token);
        }
    }

    /// <summary>A peer has none of this site's rules, and would let any writer's mark skip them.</summary>
    private async Task AnnounceAsync(int site, CancellationToken token)
    {
        string name = BucketSettingNames.ReplicatedAtPrefix + site;
        foreach (BucketRecord bucket in await services.Metadata.ListBucketsAsync(token))
        {
            var rules = (await ReplicatedBucket.FindAsync(services.Metadata, bucket, token))?.Rules.All ?? [];
            bool isSent = rules.Any(rule => rule is { IsEnabled: true, Author: not null });
            if (isSent != bucket.HasSetting(name))
            {
                await SetAsync(bucket, name, isSent ? "1"u8.ToArray() : default(ReadOnlyMemory<byte>?), token);
            }
        }
    }

    private async Task SetAsync(BucketRecord bucket, string name, ReadOnlyMemory<byte>? value, CancellationToken token)
    {
        var error = (await services.Metadata.SetBucketSettingAsync(bucket, name, value, token)).Error;
        if (error is not (MetadataError.None or MetadataError.NoSuchBucket))
        {
            throw new IOException($"the setting {name} of a bucket cannot be stored now: {error}");
        }
    }

    private sealed record Review(IReadOnlyList<RuleDoubt> Doubts, long Began, TimeSpan Cost);
}
