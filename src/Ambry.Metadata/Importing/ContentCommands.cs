using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Importing;

/// <summary>
/// Replaces wrong content in place. A lock does not resist that, because the version gets the bytes that its ETag has
/// always described. For the same reason it makes neither a record nor a row of undo. Stateless.
/// </summary>
internal static class ContentCommands
{
    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, ReplaceContentCommand command, CancellationToken token)
    {
        var (bucket, key, selector, wrong, right) = command;
        var found = await VersionChain.FindAsync(context, bucket, key, selector, token);
        if (found?.Version.Blob.Id == right.Blob)
        {
            return new CommandOutcome(MetadataError.None, found.Value.Version);
        }

        if (found is not ({ IsDeleteMarker: false } version, var isCurrent) || !wrong.IsOf(version))
        {
            return new CommandOutcome(MetadataError.PreconditionFailed);
        }

        await context.ReleaseAsync(version, token);
        version = version with
        {
            Blob = new BlobReference(right.Blob),
            ReferenceId = right.ReferenceId,
            Fields = version.Fields.With(VersionFields.Encryption, right.Envelope),

            // A copy's checksum was computed here, from the wrong bytes.
            Checksum = version.IsImported ? version.Checksum : null,
        };
        VersionChain.Update(context, bucket, key, version, isCurrent, VersionPart.None);

        // The set makes an append in progress look at the blob again.
        ReferenceCommands.BeginSet(context, bucket, key, right.Blob, right.ReferenceId);
        return new CommandOutcome(MetadataError.None, version);
    }
}
