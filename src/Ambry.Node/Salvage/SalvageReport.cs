using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Node.Salvage;

/// <summary>Names the salvaged versions that lack their content or a part of their metadata. Used once.</summary>
internal sealed class SalvageReport(
    ShardedMetadataStore store, IBlobRouter router, TimeProvider time, SalvageOutput output)
{
    private const MetadataFaultKind Unavailable = MetadataFaultKind.Unavailable;

    private long _rebuilt;

    /// <summary>Prints a line for each such version, and returns one with the counts.</summary>
    /// <param name="lastNumber">The versions with higher numbers were made from their blobs.</param>
    /// <exception cref="IOException">A bucket cannot be listed.</exception>
    public async Task<string> RunAsync(ulong lastNumber, CancellationToken token)
    {
        var options = new VerifyOptions { BlobsPerSecond = 0, BytesPerSecond = 0, FaultsMax = int.MaxValue };
        (long versions, long missing, long unavailable) = (0, 0, 0);
        foreach (BucketRecord bucket in await store.ListBucketsAsync(token))
        {
            output.Begin($"checking the keys of {bucket.Name}, after {versions} versions in other buckets");
            options.Bucket = bucket.Name;
            VerifyReport report = await new MetadataVerifier(store, router, time, NullLogger<MetadataVerifier>.Instance)
                .RunAsync(options, seen: null, token);
            if (!report.IsComplete)
            {
                throw new IOException($"The salvaged keys of {bucket.Name} cannot be listed.");
            }

            await NameRebuiltAsync(bucket, lastNumber, token);
            foreach (MetadataFault fault in report.Faults)
            {
                await NameAsync(bucket, fault, token);
            }

            versions += report.Buckets.Sum(checkedBucket => checkedBucket.Names);
            missing += report.Faults.Count(fault => fault is { UploadId: null, Kind: not Unavailable });
            unavailable += report.Faults.Count(fault => fault is { UploadId: null, Kind: Unavailable });
        }

        return $"{versions} version(s) were checked. {missing} lack their content. {_rebuilt} were rebuilt from their "
            + "content, without tags and ACL and with a new version id."
            + (unavailable > 0 ? $" {unavailable} are unavailable, and may be on the disks that are absent." : "");
    }

    private async Task NameRebuiltAsync(BucketRecord bucket, ulong lastNumber, CancellationToken token)
    {
        await foreach (VersionListItem item in store.WalkVersionsAsync(bucket, VersionWalk.All, token))
        {
            if (item.Version is { IsImported: false } version && version.Number > lastNumber)
            {
                _rebuilt++;
                await output.Result(
                    $"rebuilt {bucket.Name}/{PlainText.Of(item.Key.Span)} version {VersionIds.Format(version)}");
            }
        }
    }

    private async Task NameAsync(BucketRecord bucket, MetadataFault fault, CancellationToken token)
    {
        string state = fault.Kind == Unavailable ? "unavailable" : "missing";
        string name = $"{state} {bucket.Name}/{PlainText.Of(fault.Key.Span)}";
        if (fault.UploadId is { } upload)
        {
            await output.Result($"{name} upload {upload}");
            return;
        }

        var found =
            await store.FindVersionAsync(bucket, new ObjectKey(fault.Key), new VersionRef(fault.Version), token);
        await output.Result(
            $"{name} version {(found.Version is { } version ? VersionIds.Format(version) : VersionIds.Null)}");
    }
}
