using Ambry.Gateway.Encryption;
using Ambry.Import.Drives;
using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Protocol;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.Import.Copying;

/// <summary>A bucket at its source and here. Immutable.</summary>
internal sealed record BucketPair(ImportDefinition Import, IImportSource Source, SourceBucket There, BucketRecord Here)
{
    public string Origin => Import.Origin;

    /// <inheritdoc cref="ImportOptions.Restores"/>
    public bool Restores { get; init; }

    /// <summary>The id of the bucket's fall-back; empty for none.</summary>
    public Guid Fallback { get; } = BucketSetup.FallbackOf(Here);

    public RateLimit? Throttle { get; init; }

    public CopyPurpose Purpose { get; init; }

    public bool CanLock => BucketLock.Of(Here) is not null;

    /// <summary>Whether this import may meet a backup's versions, which look imported and have no receipts.</summary>
    public bool FollowsRestore => Import.Restore is null && Here.HasSetting(BucketSettingNames.Restored);
}

/// <summary>
/// Copies one version with all its attributes. It throws <see cref="SourceException"/> if the version cannot be copied
/// or either side has changed, and <see cref="StoreException"/> if this store fails. Thread safe.
/// </summary>
internal sealed class VersionCopier(ImportServices services, BucketPair pair)
{
    /// <summary>A version is stored in one piece. Encryption adds less than a thousandth.</summary>
    public const long SizeBytesMax = (long)BlobLimits.MaxContentBytes * BlobLimits.MaxListedBlobs / 1000 * 999;

    /// <summary>One damaged read, and two that agree.</summary>
    private const int ReadsMax = 3;

    /// <summary>Throws unless a change of this store has succeeded.</summary>
    public static void Require(ObjectError error)
    {
        if (error != ObjectError.None)
        {
            throw error switch
            {
                ObjectError.PreconditionFailed or ObjectError.NoSuchVersion => SourceException.Changed(),
                ObjectError.Locked => SourceException.Refused("a lock protects the version here"),
                ObjectError.TooLarge => SourceException.Refused("its tags exceed S3's limits"),
                ObjectError.BucketQuotaExceeded or ObjectError.OwnerQuotaExceeded =>
                    SourceException.Refused("it exceeds a quota here"),
                _ => new StoreException(error),
            };
        }
    }

    /// <param name="replaces">The imported null version that a null version replaces.</param>
    public async Task<Receipt> CopyAsync(
        SourceVersion version, ulong number, ObjectVersion? replaces, CancellationToken token)
    {
        CopyRules.RequireLimits(version);
        var imported = new ImportedVersion(number, version.Id, version.LastModified, Put: null) { Replaces = replaces };
        if (version.IsMarker)
        {
            imported = imported.WithCopiesOf(pair.There, version);
            Require(await services.Objects.InsertAsync(pair.Here, version.Key, pair.Fallback, imported, token));
            return Receipt.Of(pair.Origin, version, labels: null, ContentCheck.Verified);
        }

        HashSet<string> earlier = [];
        for (int read = 1; ; read++)
        {
            try
            {
                return await (pair.Source.Own is { } own && version.Obstacle is null
                    ? own.Room.RunAsync(version.SizeBytes, pair.Purpose, CopyNowAsync)
                    : CopyNowAsync());
            }
            catch (SourceException fault) when (fault.Fault == SourceFault.Damaged && read < ReadsMax)
            {
                services.Metrics.Reread();
            }
        }

        Task<Receipt> CopyNowAsync() => CopyOnceAsync(version, imported, earlier, token);
    }

    /// <summary>Copies a version of a backup, whose content stays as it was stored.</summary>
    public async Task CopySavedAsync(SourceVersion version, CancellationToken token)
    {
        ObjectVersion saved = version.Saved!;
        await using Stream content = saved.IsDeleteMarker
            ? Stream.Null
            : await pair.Source.OpenRangeAsync(pair.There, version, 0, SiteContent.StoredBytesOf(saved), token);
        Require(await services.Objects.InsertStoredAsync(pair.Here, version.Key, pair.Fallback, saved, content, token));
    }

    /// <summary>A version as it would be stored, without a blob. Its envelope opens, and encrypts nothing.</summary>
    public async Task<ObjectVersion> DescribeAsync(SourceVersion version, CancellationToken token)
    {
        if (version.Saved is not null)
        {
            return version.ToListed(pair.Here.Owner);
        }

        await using SourceObject opened = await pair.Source.OpenAsync(pair.There, version, withContent: false, token);
        var content = new ObjectContent(Stream.Null, 0, () => new ContentDigest(version.ETag, opened.Checksums));
        var imported = new ImportedVersion(
            VersionOrder.ImportedFrom, version.Id, version.LastModified, await ToRequestAsync(opened, content, token));
        imported = imported.WithCopiesOf(pair.There, version);
        return imported.Describe(pair.Here.Owner) with { SizeBytes = version.SizeBytes };
    }

    /// <summary>Some ETags only look like an MD5. Damage on the way would not be the same twice.</summary>
    /// <param name="earlier">The computed ETags of the rejected reads.</param>
    private async Task<Receipt> CopyOnceAsync(
        SourceVersion version, ImportedVersion imported, HashSet<string> earlier, CancellationToken token)
    {
        SourceObject opened = await pair.Source.OpenAsync(pair.There, version, withContent: true, token);
        await using var content = new CheckedContent(
            version,
            opened,
            (check, etag) => check is ContentCheck.Verified or ContentCheck.NoDigest || !earlier.Add(etag),
            pair.Throttle,
            services.Metrics);
        if (version.SizeBytes == 0)
        {
            await content.CopyToAsync(Stream.Null, token);
        }

        var body = new ObjectContent(content, version.SizeBytes, () => content.Digest);
        imported = imported with { Put = await ToRequestAsync(opened, body, token), Parts = opened.Parts };
        imported = imported.WithCopiesOf(pair.There, version);
        Require(await services.Objects.InsertAsync(pair.Here, version.Key, pair.Fallback, imported, token));
        return Receipt.Of(pair.Origin, version, opened.Labels, content.Check);
    }

    private async Task<PutObjectRequest> ToRequestAsync(
        SourceObject opened, ObjectContent content, CancellationToken token)
    {
        PutObjectRequest request = CopyRules.ToRequest(pair.Here.Owner, opened, content, pair.CanLock);
        try
        {
            Envelope? envelope = await FindEnvelopeAsync(opened.Headers, token)
                ?? (services.Options.EncryptsAll ? ImportKeys.ToEnvelope("AES256", null, false) : null);
            return envelope is null ? request : await services.Keys.EncryptAsync(request, envelope, token);
        }
        catch (S3Exception refusal)
        {
            throw CopyRules.ToRefusal(refusal);
        }
    }

    /// <summary>
    /// A plain object stays plain, unless only the bucket here has a default: an operator has asked for it.
    /// </summary>
    private async Task<Envelope?> FindEnvelopeAsync(
        IReadOnlyDictionary<string, string> headers, CancellationToken token)
    {
        const string Name = S3Objects.EncryptionHeader;
        Envelope? envelope = ImportKeys.ToEnvelope(
            headers.GetValueOrDefault(Name),
            headers.GetValueOrDefault(Name + "-aws-kms-key-id"),
            headers.GetValueOrDefault(Name + "-bucket-key-enabled") == "true");
        if (envelope is not null || pair.There.HasDefaultEncryption
            || await services.Store.FindBucketSettingAsync(pair.Here, BucketSettingNames.Encryption, token)
                is not { } stored)
        {
            return envelope;
        }

        var usual = EncryptionConfiguration.Parse(stored);
        return ImportKeys.ToEnvelope(usual.Algorithm, usual.KeyId, usual.HasBucketKey == true);
    }
}
