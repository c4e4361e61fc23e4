using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Objects;
using Ambry.Router;
using Ambry.Sites.Group;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Checks;

/// <summary>
/// Reads the content of this site's versions, and replaces what is missing or damaged with a peer's copy. The version
/// keeps its id and its lock, and the peers see no change. Thread safe.
/// </summary>
public sealed class SiteRepair
{
    private const int ListedMax = 100;
    private const int Reads = 4;

    private readonly SiteServices _services;
    private readonly Membership _membership;

    internal SiteRepair(SiteServices services, Membership membership) =>
        (_services, _membership) = (services, membership);

    /// <param name="bucketName">Null for all buckets.</param>
    /// <param name="onProgress">Receives the result so far.</param>
    /// <exception cref="IOException">The metadata store does not answer, or there is no such bucket.</exception>
    public async Task<RepairResult> RunAsync(
        string? bucketName, ReadOnlyMemory<byte> prefix, Action<RepairResult> onProgress, CancellationToken token)
    {
        var view = await _membership.RequireAsync(token);
        BucketRecord[] buckets =
            [.. (await _services.Metadata.ListBucketsAsync(token)).Where(one => one.Name == (bucketName ?? one.Name))];
        if (buckets.Length == 0 && bucketName is not null)
        {
            throw new SiteRefusedException($"there is no bucket {bucketName}");
        }

        var result = new RepairResult(0, 0, 0, 0, []);
        foreach (var bucket in buckets)
        {
            var items = _services.Metadata.WalkVersionsAsync(bucket, VersionWalk.All with { Prefix = prefix }, token);
            await foreach (var some in items.Where(item => !item.Version!.IsDeleteMarker).Chunk(Reads))
            {
                var results = await Task.WhenAll(some.Select(item => CheckAsync(view, bucket, item, token)));
                result = results.Aggregate(result, Add);
                onProgress(result);
            }
        }

        return result;
    }

    private static RepairResult Add(RepairResult sum, RepairResult one) => new(
        sum.Checked + one.Checked,
        sum.CheckedBytes + one.CheckedBytes,
        sum.Repaired + one.Repaired,
        sum.Unrepaired + one.Unrepaired,
        one.Listed.Count == 0 ? sum.Listed : [.. sum.Listed.Concat(one.Listed).Take(ListedMax)]);

    private async Task<RepairResult> CheckAsync(
        GroupView view, BucketRecord bucket, VersionListItem item, CancellationToken token)
    {
        var (key, selector) = (new ObjectKey(item.Key), VersionRef.Of(item.Version!));
        var version = await _services.Sites.FindVersionAsync(bucket, key, selector, token);
        if (version is not { IsDeleteMarker: false })
        {
            return new RepairResult(0, 0, 0, 0, []);
        }

        var whole = new RepairResult(1, version.SizeBytes, 0, 0, []);
        if (await IsReadableAsync(version, token)
            || (await _services.Sites.FindVersionAsync(bucket, key, selector, token))?.Blob.Id != version.Blob.Id)
        {
            return whole;
        }

        string cause = "this site has no peer";
        foreach (var peer in view.Peers)
        {
            if (await TryCopyAsync(peer, bucket, key, version, token) is not { } fault)
            {
                return whole with { Repaired = 1 };
            }

            cause = fault;
        }

        return whole with { Unrepaired = 1, Listed = [new(bucket.Name, $"{key}", VersionIds.Format(version), cause)] };
    }

    private async ValueTask<bool> IsReadableAsync(ObjectVersion version, CancellationToken token)
    {
        long rest = SiteContent.StoredBytesOf(version);
        await using var reader = (await _services.Content.OpenAsync(version, 0, rest, ReadScope.Live, token)).Reader;
        try
        {
            while (reader is not null && await reader.ReadAsync(token) is { IsEmpty: false } block)
            {
                rest -= block.Length;
            }

            return reader is not null && rest == 0;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Returns why the peer's copy could not be taken; null if it was.</summary>
    private async ValueTask<string?> TryCopyAsync(
        SiteClient peer, BucketRecord bucket, ObjectKey key, ObjectVersion version, CancellationToken token)
    {
        var name = new VersionKey(BucketKey.Of(bucket), key.Bytes.ToArray(), VersionRef.Of(version).Number);
        var range = new ContentRange(name, version.ReferenceId, 0, SiteContent.StoredBytesOf(version));
        await using var content = new RemoteContent(_services, peer, range, TimeSpan.FromMinutes(1));
        var incoming = new IncomingVersion(
            SiteCodec.DecodeVersion(SiteCodec.Encode(version)), content, IsHereAsync, version.Blob.Id);
        try
        {
            var error = await _services.Content.MergeAsync(bucket, key, incoming, token);
            return error == ObjectError.None ? null : $"the copy cannot be stored: {error}";
        }
        catch (IOException fault)
        {
            return fault is SiteRefusedException ? fault.Message : $"{peer.Name}: {fault.Message}";
        }

        async ValueTask<bool> IsHereAsync(CancellationToken stop) =>
            (await _services.Sites.FindVersionAsync(bucket, key, VersionRef.Of(version), stop))?.ReferenceId
            == version.ReferenceId;
    }
}

/// <param name="Listed">The first versions that could not be repaired, each with the cause as its kind.</param>
public sealed record RepairResult(
    long Checked, long CheckedBytes, long Repaired, long Unrepaired, IReadOnlyList<Difference> Listed);
