using Ambry.Objects.Consistency;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Objects.Losses;

/// <summary>
/// One pass of the <see cref="MetadataVerifier"/> that asks for few blobs: a <see cref="BlobCensus"/> vouches for the
/// others. Used once.
/// </summary>
/// <param name="onPage">Receives the lost keys up to a position from which a later pass can go on.</param>
internal sealed class KeyWalk(KeyCheckServices services, Func<WalkedKeys, ValueTask> onPage)
{
    private readonly KeyInspector _inspector = new(services);

    /// <summary>One bucket; null for all.</summary>
    public string? Bucket { get; init; }

    /// <summary>Called after each page of blobs or keys.</summary>
    public Func<ValueTask> Pace { get; init; } = () => ValueTask.CompletedTask;

    /// <summary>Whether to give up rather than to count the keys of an unavailable partition as unknown.</summary>
    public bool NeedsAllPartitions { get; init; }

    /// <summary>Returns false if it gave up.</summary>
    /// <exception cref="IOException">A shard is unavailable.</exception>
    public async Task<bool> RunAsync(KeyPosition at, CancellationToken token)
    {
        while (at.From < long.MaxValue)
        {
            BlobCensus census = services.Replicas.CreateCensus();
            at = at with { To = await FillAsync(census, at, token) };
            if (NeedsAllPartitions && census.Unlisted.Count > 0)
            {
                return false;
            }

            await WalkAsync(census, at, token);
            at = new KeyPosition(at.To.Value, To: null, Bucket: null, Key: null, Number: null);
        }

        return true;
    }

    private static bool Covers(KeyPosition range, BlobId blob) =>
        blob.Partition.Value >= range.From && blob.Partition.Value < range.To;

    /// <summary>Returns the end of the range.</summary>
    private async Task<long> FillAsync(BlobCensus census, KeyPosition at, CancellationToken token)
    {
        foreach (PartitionId partition in census.Partitions.Where(id => id.Value >= at.From))
        {
            if (at.To is { } end ? partition.Value >= end : census.Count * sizeof(ulong) >= services.CensusBytes)
            {
                return at.To ?? partition.Value;
            }

            await census.AddAsync(partition, Pace, token);
            if (NeedsAllPartitions && census.Unlisted.Count > 0)
            {
                break;
            }
        }

        return at.To ?? long.MaxValue;
    }

    private async Task WalkAsync(BlobCensus census, KeyPosition range, CancellationToken token)
    {
        IReadOnlySet<BlobId> damaged = services.Replicas.Damaged;
        var options = new VerifyOptions
        {
            Bucket = Bucket,
            From = range.Bucket is null ? null : new VerifyPosition(range.Bucket, range.Key, range.Number),
            BlobsPerSecond = 0,
            BytesPerSecond = 0,
            FaultsMax = 0,
            KeysAtOnce = KeyInspector.KeysAtOnce,
            Hint = blob => !Covers(range, blob) ? BlobHint.Present
                : damaged.Contains(blob) ? BlobHint.Damaged
                : census.Has(blob) ? BlobHint.Present
                : census.Unlisted.Contains(blob.Partition) ? BlobHint.Unavailable
                : BlobHint.None,
            OnPage = page => TakeAsync(page, census, range, token),
        };
        var verifier = new MetadataVerifier(
            services.Metadata, services.Router, services.Time, NullLogger<MetadataVerifier>.Instance);
        await verifier.RunAsync(options, seen: null, token);
    }

    private async ValueTask TakeAsync(VerifiedPage page, BlobCensus census, KeyPosition range, CancellationToken token)
    {
        var byAnswer = page.Suspects.Where(key => Covers(range, key.BlobId))
            .ToLookup(key => !census.Unlisted.Contains(key.BlobId.Partition));

        // A composite with losses in several ranges counts in the range of its first.
        bool isSplit = range is not { From: 0, To: long.MaxValue };
        var byKind = byAnswer[true].ToLookup(key => isSplit && key.RootId.IsList);
        List<Inspected> results =
        [
            .. await _inspector.ConfirmAsync([.. byKind[false]], token),
            .. (await _inspector.InspectAsync(byKind[true], token))
                .Where(one => one.State != ContentState.Lost || Covers(range, one.Key.BlobId)),
        ];
        await onPage(new WalkedKeys(
            range with { Bucket = page.End.Bucket, Key = page.End.Key, Number = page.End.Number },
            page.Keys,
            byAnswer[false].Count() + results.Count(one => one.State == ContentState.Unknown),
            [.. KeyInspector.Having(results, ContentState.Lost)]));
        await Pace();
    }
}

/// <param name="Unknown">The keys whose content is on replicas that gave no answer.</param>
internal sealed record WalkedKeys(KeyPosition End, int Checked, int Unknown, IReadOnlyList<LostKey> Lost);
