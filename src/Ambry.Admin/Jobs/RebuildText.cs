using System.Globalization;
using Ambry.Objects.Consistency;
using Ambry.Protocol;

namespace Ambry.Admin.Jobs;

/// <summary>
/// The report of a metadata rebuild: per-bucket counts of recovered and unrecovered items, then the information that
/// blobs do not record, then the blobs that may be missed. Pure.
/// </summary>
internal static class RebuildText
{
    private const string UnknownDeletions =
        "warning: a part of the deletion log cannot be read, so the deleted objects that undo kept are back";

    public static IEnumerable<string> Of(RebuildReport report) =>
        report.Buckets.SelectMany(LinesOf)
            .Concat(report.LostBuckets.Select(name => $"{name}: not recovered; it had only parts of uploads"))
            .Concat(report.DeletedBuckets.Select(name => $"{name}: stays deleted; see 'ambryctl undo buckets'"))
            .Concat(report.HeldBuckets.Select(name => $"{name}: every version has a legal hold; set the retentions "
                + "and the bucket's default again, and then lift the holds"))
            .Concat(report.StillLive.Select(key => $"{(PlainText)key}: was deleted or replaced, and is back because a "
                + "lost copy, rename or undo replaced it or still used its content"))
            .Concat(report.AreDeletionsUnknown ? [UnknownDeletions] : [])
            .Concat(report.Notes?.Describe() ?? [])
            .Concat(RebuildReport.NotKnown.Select(line => $"not recorded in blobs: {line}"))
            .Concat(report.Listed.Select(blob => $"{blob.Id}: {blob.Reason}, bucket {blob.Bucket}"));

    private static IEnumerable<string> LinesOf(RebuiltBucket bucket)
    {
        yield return Invariant(
            $"{bucket.Name}: {bucket.Objects} objects, {bucket.Bytes} bytes, each under its original key");
        if (bucket.FormerName is { } former)
        {
            yield return $"{bucket.Name}: an earlier bucket named {former}; if undo had restored it, copy the objects "
                + $"that {former} lacks, and else delete it unless copies of its objects are missing";
        }

        (long Count, string What)[] losses =
        [
            (bucket.Unused.GetValueOrDefault(UnusedBlob.Older), "blobs of replaced or deleted objects are left over"),
            (bucket.Unused.GetValueOrDefault(UnusedBlob.Deleted),
                "deleted or replaced objects have no key; 'ambryctl undo list' shows them if undo is on"),
            (bucket.Unused.GetValueOrDefault(UnusedBlob.EarlierBucket),
                "blobs of an earlier bucket of that name have no key; copies or undo may have kept them live"),
            (bucket.LooseParts, "parts belong to no object: of uploads under way, or of replaced objects"),
            (bucket.ETagsComputed, "ETags were recomputed"),
            (bucket.ETagsUnknown, "ETags are placeholders, because the objects are too large to compute them"),
            (bucket.Unused.GetValueOrDefault(UnusedBlob.Unreadable), "blobs could not be read"),
            (bucket.Unused.GetValueOrDefault(UnusedBlob.Refused), "keys were refused by the metadata store"),
        ];
        foreach ((long count, string what) in losses)
        {
            if (count > 0)
            {
                yield return Invariant($"{bucket.Name}: {count} {what}");
            }
        }
    }

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
