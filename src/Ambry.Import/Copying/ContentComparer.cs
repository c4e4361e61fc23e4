using System.Security.Cryptography;
using Ambry.Gateway.InProcess;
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
        if (ReadsAll || (Repairs && check == ContentCheck.WrongETag && !Pair.Import.Waived.Contains(Waivers.ETags)))
        {
            try
            {
                check = await VerifyAsync(version, local, receipt, outcome, token);
            }
            catch (Exception fault) when (
                fault is S3Exception or SourceException { Fault: not SourceFault.Unavailable })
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
        (bool isEqual, ContentCheck check) = await ReadBothAsync(version, token);
        if (isEqual)
        {
            if (receipt is not null && receipt.Check != check)
            {
                await copier.Receipts.PutAsync(version.Key, version.Id, receipt with { Check = check }, token);
            }

            return check;
        }

        if (!Repairs || !local.IsImported || check != ContentCheck.Verified)
        {
            throw SourceException.Damaged("its content differs");
        }

        if (receipt is not null && Receipt.OfTags(local.Tags) != receipt.Tags && !Pair.Restores)
        {
            throw SourceException.Damaged("its content differs, and its tags were changed here; --restore resets both");
        }

        // Only a null version can be replaced in one step.
        if (!local.IsNull)
        {
            await copier.RemoveAsync(version.Key, local, token);
        }

        receipt = await copier.Versions.CopyAsync(version, local.Number, local.IsNull ? local : null, token);
        await copier.Receipts.PutAsync(version.Key, version.Id, receipt, token);
        outcome.Tallies.Add((ImportCounters.Repaired, $"{version}: its content was wrong here, and is replaced"));
        return receipt.Check;
    }

    public async Task<(bool IsEqual, ContentCheck Check)> ReadBothAsync(SourceVersion version, CancellationToken token)
    {
        var request = new ReadRequest(Pair.Here.Name, $"{version.Key}") { VersionId = KeyState.IdOf(version) };
        await using OpenedObject here = await services.Gateway.InProcess.ReadAsync(services.Maker, request, token);
        byte[] stored = await SHA256.HashDataAsync(here.Content, token);
        SourceObject there = await Pair.Source.OpenAsync(Pair.There, version, withContent: true, token);
        await using var content = new CheckedContent(version, there, (_, _) => true, Pair.Throttle, services.Metrics);
        return ((await SHA256.HashDataAsync(content, token)).SequenceEqual(stored), content.Check);
    }
}
