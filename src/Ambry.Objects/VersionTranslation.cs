using Ambry.Metadata;

namespace Ambry.Objects;

/// <summary>Converts between metadata store records and the types of the layers above. Pure.</summary>
internal static class VersionTranslation
{
    /// <param name="isListed">For a listing, which does not show versions.</param>
    public static StoredObject ToStored(
        ObjectPath path, BucketRecord bucket, ObjectVersion entry, bool isListed = false) => new()
        {
            Path = path with { Bucket = BucketRef.Of(bucket) },
            VersionId = isListed ? null : VersionIds.Format(entry, bucket.Versioning),
            IsDeleteMarker = entry.Kind == EntryKind.DeleteMarker,
            SizeBytes = entry.SizeBytes,
            ETag = entry.ETag,
            LastModified = entry.LastModified,
            Owner = entry.Owner,
            Headers = ToPairs(entry.Headers),
            UserMetadata = ToPairs(entry.UserMetadata),
            Tags = ToPairs(entry.Tags),
            Checksum = ToStored(entry.Checksum),
            Parts = ToStored(entry.Parts),
            Entry = entry,
        };

    public static Bucket ToBucket(BucketRecord record) =>
        new(record.Name, record.CreatedAt, record.CurrentOwner, record.Region) { Record = record };

    public static StoredPart ToStored(PartRecord part) =>
        new(
            part.Number,
            part.SizeBytes,
            part.ETag,
            part.LastModified,
            [.. part.Checksums.Select(sum => ToStored(sum)!)])
        {
            Record = part,
        };

    public static MultipartUpload ToUpload(BucketRef bucket, UploadRecord upload) => new(
        new ObjectPath(bucket, upload.Key.Bytes),
        UploadIds.Format(upload.Id),
        upload.InitiatedAt,
        upload.Owner,
        upload.ChecksumAlgorithm,
        upload.ChecksumIsComposite)
    {
        Headers = ToPairs(upload.Headers),
    };

    /// <summary>An object may have 10,000 parts, and few requests read them.</summary>
    private static IReadOnlyList<StoredPartSummary> ToStored(IReadOnlyList<PartSummary> parts) => parts.Count == 0
        ? []
        : new MappedList<PartSummary, StoredPartSummary>(
            parts, static part => new StoredPartSummary(part.Number, part.SizeBytes, part.Checksum));

    public static StoredChecksum? ToStored(ObjectChecksum? checksum) =>
        checksum is null ? null : new StoredChecksum(checksum.Algorithm, checksum.Value, checksum.IsComposite);

    public static ObjectChecksum? ToRecord(StoredChecksum? checksum) =>
        checksum is null ? null : new ObjectChecksum(checksum.Algorithm, checksum.Value, checksum.IsComposite);

    public static IReadOnlyList<NameValue> ToRecords(IReadOnlyList<KeyValuePair<string, string>> pairs) =>
        [.. pairs.Select(pair => new NameValue(pair.Key, pair.Value))];

    public static Outcome<StoredObject> ToOutcome(ObjectPath path, BucketRecord bucket, ObjectResult result)
    {
        if (result.Entry is null)
        {
            return ObjectErrorMap.From(result.Error);
        }

        var stored = ToStored(path, bucket, result.Entry);
        bool isMarkerFound = result.Error == MetadataError.None && stored.IsDeleteMarker;
        return new Outcome<StoredObject>(
            isMarkerFound ? ObjectError.DeleteMarker : ObjectErrorMap.From(result.Error), stored);
    }

    public static WriteCondition ToRecord(ObjectCondition condition) => new(
        condition.IfMatch, condition.IfNoneMatch, condition.IfLastModified, condition.IfSizeBytes);

    // Most objects have neither tags nor metadata of their own, and every look-up comes through here.
    private static IReadOnlyList<KeyValuePair<string, string>> ToPairs(IReadOnlyList<NameValue> values) =>
        values.Count == 0 ? [] : [.. values.Select(value => new KeyValuePair<string, string>(value.Name, value.Value))];
}
