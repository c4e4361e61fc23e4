using Ambry.Import.Copying;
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
    /// <summary>Returns false if the version has changed meanwhile.</summary>
    /// <exception cref="IOException">It stays wrong.</exception>
    public async Task<bool> RunAsync(StoredContent wrong, CancellationToken token)
    {
        string cause = "MinIO's files of it are gone";
        var right = new RightContent(services, scope, wrong);
        foreach (string drives in right.Drives)
        {
            try
            {
                if (await right.OpenOriginalAsync(drives, token) is { } original)
                {
                    return await ReplaceAsync(wrong, original, token);
                }
            }
            catch (SourceException fault)
            {
                cause = fault.Message;
            }
        }

        return await ReorderAsync(wrong, right, token)
            ?? throw SourceException.Refused($"no order of its fragments fits its ETag, and {cause}");
    }

    private async Task<bool?> ReorderAsync(StoredContent wrong, RightContent right, CancellationToken token)
    {
        if (unordered.Contains(wrong.Version.Blob.Id) || await right.FindOrderAsync(token) is not var (shift, guess))
        {
            unordered.Add(wrong.Version.Blob.Id);
            return null;
        }

        await using Stream misread = await wrong.OpenAsync(token);
        var reordered = new ReorderedContent(misread, right.Parts, shift, guess);
        return await ReplaceAsync(wrong, wrong.ToSource(reordered), token);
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
