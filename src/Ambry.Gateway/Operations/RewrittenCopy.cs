using Ambry.Gateway.Encryption;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Checksums;
using Ambry.S3.Errors;

namespace Ambry.Gateway.Operations;

/// <summary>A copy with another encryption or tier: reads the content and stores it as one put.</summary>
internal static class RewrittenCopy
{
    /// <param name="algorithm">Null keeps the algorithm of the source's checksum.</param>
    public static async Task<StoredObject> WriteAsync(
        IObjectStore store,
        SettingChanges changes,
        S3Call call,
        StoredObject source,
        CopyObjectRequest copy,
        ChecksumAlgorithm? algorithm,
        DataKey key)
    {
        long size = source.Version.SizeBytes;
        if (size > CopySources.PartBytesMax)
        {
            throw new S3Exception(
                S3Errors.InvalidRequest, "A copy that changes the encryption is limited to 5 GiB; copy it in parts.");
        }

        using var hashes = new ObjectHashes(
            algorithm ?? (source.Version.Checksum is { } checksum ? Checksums.Parse(checksum.Algorithm) : null));
        var opened = await store.OpenReadAsync(source, 0, size, call.Aborted);
        await using var stream = new ObjectReaderStream(opened.Require(call), size, hashes);
        await stream.OfferFirstBlockAsync(call.Aborted);
        var paced = call.Rates?.PaceCopy(stream) ?? stream;
        var request = new PutObjectRequest(
            copy.Owner, new ObjectContent(paced, size, hashes.Digest), copy.Headers, copy.UserMetadata, copy.Condition)
        {
            Tags = copy.Tags,
            Fields = copy.Fields,
            Revise = changes.Follow(call),
        };
        request = key.Encrypt(request);
        return (await store.PutObjectAsync(call.Path, request, call.Aborted)).Require(call);
    }
}
