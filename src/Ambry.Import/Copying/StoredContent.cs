using Ambry.Gateway.Encryption;
using Ambry.Gateway.InProcess;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Objects;
using Ambry.Objects.Consistency;

namespace Ambry.Import.Copying;

/// <summary>
/// The content of a version here, below the gateway's rules, so that wrong content can be read and replaced. An
/// S3Exception means that its master key is unusable. Immutable.
/// </summary>
/// <param name="Version">With its parts, which listings omit.</param>
internal sealed record StoredContent(ImportServices Services, BucketRecord Bucket, ObjectKey Key, ObjectVersion Version)
{
    /// <summary>The version as a source would list it.</summary>
    public SourceVersion Listed => new(Key, Version.SourceId, Version.SizeBytes, Version.ETag, Version.LastModified);

    /// <summary>The bucket and key for which the blob was written. A copy has those of its original.</summary>
    public (BucketRecord Bucket, ObjectKey Key) First =>
        Version.Blob.OwningKey is { } first ? (first.Bucket, first.Key) : (Bucket, Key);

    /// <summary>Reads a listed version again, with its parts; null if a client has replaced or deleted it.</summary>
    public async Task<StoredContent?> ReloadAsync(CancellationToken token)
    {
        ObjectResult found = await Services.Metadata.FindVersionAsync(Bucket, Key, VersionRef.Of(Version), token);
        if (found.Error is not (MetadataError.NoSuchVersion or MetadataError.NoSuchKey or MetadataError.NoSuchBucket))
        {
            found.Error.Require();
        }

        return found.Version?.Number == Version.Number ? this with { Version = found.Version } : null;
    }

    /// <summary>Opens the plaintext.</summary>
    public async Task<Stream> OpenAsync(CancellationToken token)
    {
        if (Version.SizeBytes == 0)
        {
            return Stream.Null;
        }

        StoredObject stored = Services.Objects.ToStored(Bucket, Key, Version)
            .WithDataKey(await Services.Keys.UnwrapAsync(Version, token));
        ObjectReader reader = (await Services.Store.OpenReadAsync(stored, 0, Version.SizeBytes, token)).Require();
        return ForeignObjects.ToStream(reader, Version.SizeBytes);
    }

    /// <summary>Pairs some bytes with the version's parts, so that its ETag can judge them.</summary>
    public SourceObject ToSource(Stream bytes) =>
        new(new Dictionary<string, string>(), new SourceLabels(null, default), bytes) { Parts = Version.Parts };

    /// <summary>
    /// Stores other bytes under the same id, time, tags and lock. Returns false if the version has changed meanwhile.
    /// </summary>
    /// <exception cref="SourceException">The version's digests do not confirm the bytes.</exception>
    public async Task<bool> ReplaceAsync(SourceObject right, RateLimit? throttle, CancellationToken token)
    {
        await using var content = new CheckedContent(
            Listed, right, (check, _) => check == ContentCheck.Verified, throttle, Services.Metrics);
        var request = new PutObjectRequest(
            Version.Owner, new ObjectContent(content, Version.SizeBytes, () => content.Digest), [], [], default);
        if (Envelope.Of(Version.Fields) is { } envelope)
        {
            // Other bytes need another data key, but all sites share one envelope.
            request = await Services.Metadata.Settings.FindAsync(SharedNames.Group, token) is null
                ? await Services.Keys.EncryptAsync(request, envelope, token)
                : throw SourceException.Refused("a site cannot replace encrypted content");
        }

        ObjectError error = await Services.Objects.ReplaceContentAsync(Bucket, Key, Version, request, token);
        return error switch
        {
            ObjectError.None => true,
            ObjectError.PreconditionFailed => false,
            _ => throw new StoreException(error),
        };
    }

    public override string ToString() =>
        Version.IsNull ? $"{Bucket.Name}/{Key}" : $"{Bucket.Name}/{Key} (version {VersionIds.Format(Version)})";
}
