using System.Security.Cryptography;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.S3.Errors;

namespace Ambry.Import.Copying;

/// <summary>
/// Reports how the content of a version was checked. Where it reads both sides, it replaces a copy that the source's
/// digests prove wrong. Thread safe.
/// </summary>
internal sealed class ContentComparer(ImportServices services, KeyCopier copier)
{
    public bool Repairs { get; init; }

    /// <summary>Otherwise only a version that contradicted its ETag is read again.</summary>
    public bool ReadsAll { get; init; }

    private BucketPair Pair => copier.Pair;

    public async Task CompareAsync(
        SourceVersion version, ObjectVersion local, KeyOutcome outcome, CancellationToken token)
    {
        Receipt? receipt = await copier.Receipts.FindAsync(version.Key, version.Id, token);
        ContentCheck check = receipt?.Check ?? ContentCheck.Unknown;
        bool isAccepted = receipt?.IsFromServer == true && Pair.Import.Waived.Contains(Waivers.ETags);
        if (ReadsAll || (Repairs && check == ContentCheck.WrongETag && !isAccepted))
        {
            try
            {
                check = await VerifyAsync(version, local, receipt, outcome, token);
            }
            catch (Exception fault) when (fault is S3Exception or SourceException { Fault: not SourceFault.Unavailable }
                or StoreException { ConcernsOneKey: true })
            {
                outcome.Problems.Add($"{version}: its content is not confirmed: {fault.Message.TrimEnd('.')}");
                return;
            }
        }

        if (check == ContentCheck.WrongETag)
        {
            outcome.Differences.Add(
                (Waivers.ETags, $"{version}: its content differs from its ETag, and is stored as two reads gave it"));
        }
        else if (Explain(check) is { } cause && (Pair.Source is not FolderSource || version.ETag.Length > 0))
        {
            outcome.Tallies.Add((ImportCounters.Unchecked, $"{version}: {cause}"));
        }
    }

    private static string? Explain(ContentCheck check) => check switch
    {
        ContentCheck.Unknown => "no check of its content is recorded; --verify-content makes one",
        ContentCheck.NoDigest => "the source has no digest of its content",
        ContentCheck.UnknownParts => "two reads agree, but its ETag covers parts that the source does not show",
        ContentCheck.ChecksumOnly => "its checksum fits, but its ETag is no MD5 of its content",
        _ => null,
    };

    private async Task<ContentCheck> VerifyAsync(
        SourceVersion version, ObjectVersion local, Receipt? receipt, KeyOutcome outcome, CancellationToken token)
    {
        StoredContent here = await FindHereAsync(version, local, token);
        (bool isEqual, ContentCheck check) = await ReadBothAsync(version, here, token);
        if (!isEqual)
        {
            if (!Repairs || !local.IsImported || check != ContentCheck.Verified)
            {
                throw SourceException.Damaged("its content differs");
            }

            SourceObject right = await Pair.Source.OpenAsync(Pair.There, version, withContent: true, token);
            if (!await here.ReplaceAsync(right, Pair.Throttle, token))
            {
                // A client or the repair of misread content came first.
                return await VerifyAsync(version, local, receipt, outcome, token);
            }

            outcome.Tallies.Add((ImportCounters.Repaired, $"{version}: its content was wrong here, and is replaced"));
            receipt ??= Receipt.Of(Pair.Origin, version, right.Labels, ContentCheck.Unknown);
        }

        if (receipt is not null
            && receipt with { Check = check, IsFromServer = check == ContentCheck.WrongETag } is var next
            && next != receipt)
        {
            await copier.Receipts.PutAsync(version.Key, version.Id, next, token);
        }

        return check;
    }

    public async Task<(bool IsEqual, ContentCheck Check)> ReadBothAsync(
        SourceVersion version, ObjectVersion local, CancellationToken token) =>
        await ReadBothAsync(version, await FindHereAsync(version, local, token), token);

    private async Task<StoredContent> FindHereAsync(
        SourceVersion version, ObjectVersion local, CancellationToken token) =>
        await new StoredContent(services, Pair.Here, version.Key, local).ReloadAsync(token)
        ?? throw SourceException.Refused("it changed here while it was read");

    private async Task<(bool IsEqual, ContentCheck Check)> ReadBothAsync(
        SourceVersion version, StoredContent here, CancellationToken token)
    {
        await using Stream bytes = await here.OpenAsync(token);
        byte[] stored = await SHA256.HashDataAsync(bytes, token);
        SourceObject there = await Pair.Source.OpenAsync(Pair.There, version, withContent: true, token);
        await using var content = new CheckedContent(version, there, (_, _) => true, Pair.Throttle, services.Metrics);
        return ((await SHA256.HashDataAsync(content, token)).SequenceEqual(stored), content.Check);
    }
}
