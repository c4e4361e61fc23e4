using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Tests.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class VersionTranslationTests
{
    private static readonly BucketRecord Bucket = new(new BucketId(3), "b", MetadataSamples.Time, "o", "r", 1);

    private readonly MetadataSamples _samples = new(seed: 12);

    [Fact]
    public void An_entry_is_shown_with_all_it_carries()
    {
        var entry = _samples.FullEntry(Bucket) with { Tags = [new NameValue("t", "ü")] };

        var stored = VersionTranslation.ToStored(ObjectsWorld.Path("k"), Bucket, entry);

        stored.SizeBytes.ShouldBe(entry.SizeBytes);
        stored.ETag.ShouldBe(entry.ETag);
        stored.LastModified.ShouldBe(entry.LastModified);
        stored.Owner.ShouldBe(entry.Owner);
        VersionTranslation.ToRecords(stored.Headers).ShouldBe(entry.Headers);
        VersionTranslation.ToRecords(stored.UserMetadata).ShouldBe(entry.UserMetadata);
        VersionTranslation.ToRecords(stored.Tags).ShouldBe(entry.Tags);
        VersionTranslation.ToRecord(stored.Checksum).ShouldBe(entry.Checksum);
        stored.Parts.Select(part => new PartSummary(part.Number, part.SizeBytes, part.Checksum)).ShouldBe(entry.Parts);
        stored.Entry.ShouldBeSameAs(entry);
    }

    [Fact]
    public void What_is_absent_stays_absent()
    {
        var stored = VersionTranslation.ToStored(ObjectsWorld.Path("k"), Bucket, _samples.Entry());

        stored.Checksum.ShouldBeNull();
        stored.Headers.ShouldBeEmpty();
        stored.UserMetadata.ShouldBeEmpty();
        stored.Parts.ShouldBeEmpty();
        stored.Tags.ShouldBeEmpty();
        stored.VersionId.ShouldBeNull();
        stored.IsDeleteMarker.ShouldBeFalse();
        VersionTranslation.ToRecord((StoredChecksum?)null).ShouldBeNull();
    }

    [Fact]
    public void A_part_an_upload_and_a_bucket_are_shown_with_all_they_carry()
    {
        var part = new PartRecord(
            7,
            _samples.Blob(),
            8,
            "tag",
            MetadataSamples.Time,
            [new ObjectChecksum("SHA256", "AA==", IsComposite: false)]);
        var shown = VersionTranslation.ToStored(part);
        shown.ShouldBe(new StoredPart(7, 8, "tag", MetadataSamples.Time, shown.Checksums) { Record = part });
        shown.Checksums.ShouldBe([new StoredChecksum("SHA256", "AA==")]);

        var record = _samples.Upload("k") with { ChecksumAlgorithm = "CRC32", ChecksumIsComposite = true };
        var upload = VersionTranslation.ToUpload("b", record);
        upload.UploadId.ShouldBe(UploadIds.Format(record.Id));
        (upload.Path.Bucket.Name, upload.Owner, upload.InitiatedAt).ShouldBe(("b", record.Owner, record.InitiatedAt));
        (upload.ChecksumAlgorithm, upload.ChecksumIsComposite).ShouldBe(("CRC32", true));

        var bucket = VersionTranslation.ToBucket(Bucket);
        (bucket.Name, bucket.CreatedAt, bucket.Owner, bucket.Region).ShouldBe(("b", MetadataSamples.Time, "o", "r"));
        bucket.KeepsVersions.ShouldBeNull();
    }

    [Fact]
    public void A_condition_keeps_both_its_sides() =>
        VersionTranslation.ToRecord(new ObjectCondition("a", "b")).ShouldBe(new WriteCondition("a", "b"));
}
