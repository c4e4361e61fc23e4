using Ambry.Import.Copying;
using Ambry.Import.Drives;
using Ambry.Import.Sources;
using Ambry.Protocol;

namespace Ambry.Import.Repair;

/// <summary>
/// Gives a misread version its right bytes: those on MinIO's drives, or else its own in another order. It never adds a
/// version, so later writes and deletions stay. Thread safe.
/// </summary>
/// <param name="unordered">The blobs for which no order fits, so that later passes do not search again.</param>
internal sealed class VersionRepair(ImportServices services, MisreadScope scope, BoundedSet<BlobId> unordered)
{
    private readonly string[] _drives =
        [.. scope.Origins.Select(origin => MisreadScope.DrivesOf(origin, services.Sources.Own)!)];

    /// <summary>Returns false if the version has changed meanwhile.</summary>
    /// <exception cref="IOException">It stays wrong.</exception>
    public async Task<bool> RunAsync(StoredContent wrong, CancellationToken token)
    {
        string cause = "MinIO's files of it are gone";
        foreach (string drives in _drives)
        {
            try
            {
                if (await CopyOriginalAsync(drives, wrong, token) is { } isReplaced)
                {
                    return isReplaced;
                }
            }
            catch (SourceException fault)
            {
                cause = fault.Message;
            }
        }

        return await ReorderAsync(wrong, token)
            ?? throw SourceException.Refused($"no order of its fragments fits its ETag, and {cause}");
    }

    private async Task<bool?> CopyOriginalAsync(string drives, StoredContent wrong, CancellationToken token)
    {
        using IImportSource source = services.Sources.Open(new(OwnDrives.Name, drives), keys: null, isPatient: false);
        var bucket = new SourceBucket(wrong.First.Bucket.Name, HasVersions: true, false, false);
        SourceVersion? original = (await source.ListKeyAsync(bucket, wrong.First.Key, token)).FirstOrDefault(
            one => one.Obstacle is null && (one.ETag, one.SizeBytes) == (wrong.Version.ETag, wrong.Version.SizeBytes));
        return original is null
            ? null
            : await ReplaceAsync(wrong, await source.OpenAsync(bucket, original, withContent: true, token), token);
    }

    private async Task<bool?> ReorderAsync(StoredContent wrong, CancellationToken token)
    {
        long[] parts = [.. wrong.Version.Parts.Select(part => part.SizeBytes).DefaultIfEmpty(wrong.Version.SizeBytes)];
        int widthMax = _drives is [OwnDrives.Name] && services.Sources.Own is { } own
            ? own.Paths.Count
            : ShiftSearch.WidthMax;
        var search = new ShiftSearch(wrong.Version.ETag, parts, wrong.OpenAsync);
        string path = $"{wrong.First.Bucket.Name}/{wrong.First.Key}";
        if (unordered.Contains(wrong.Version.Blob.Id)
            || await search.FindAsync(path, widthMax, token) is not var (shift, guess))
        {
            unordered.Add(wrong.Version.Blob.Id);
            return null;
        }

        await using Stream misread = await wrong.OpenAsync(token);
        return await ReplaceAsync(wrong, wrong.ToSource(new ReorderedContent(misread, parts, shift, guess)), token);
    }

    private async Task<bool> ReplaceAsync(StoredContent wrong, SourceObject right, CancellationToken token)
    {
        if (!await wrong.ReplaceAsync(right, throttle: null, token))
        {
            return false;
        }

        var (receipts, id) = (services.Metadata.Imports.Receipts, wrong.Version.SourceId);
        if (wrong.Version.IsImported
            && Receipt.Decode(await receipts.FindAsync(wrong.Bucket, wrong.Key, id, token)) is { } receipt)
        {
            Guid verified = (receipt with { Check = ContentCheck.Verified }).Encode();
            (await receipts.PutAsync(wrong.Bucket, wrong.Key, id, verified, token)).Require();
        }

        return true;
    }
}
