using Ambry.Metadata.Commands;
using Ambry.Protocol;

namespace Ambry.Metadata.State;

/// <summary>
/// Applies the reference and garbage queue commands. They also work for deleted buckets, because copies outlive them.
/// Stateless.
/// </summary>
internal static class ReferenceCommands
{
    private static readonly byte[] Present = [1];

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, ReleaseReferenceCommand command, CancellationToken token)
    {
        // With undo, a row has already retained each version that had the blob.
        bool skipsRetention = context.Attribution is not null;
        await context.RemoveReferenceAsync(command.Blob, command.ReferenceId, skipsRetention, token);
        return CommandOutcome.Done;
    }

    public static ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, AcknowledgeGarbageCommand command, CancellationToken token)
    {
        foreach (ulong sequence in command.Sequences)
        {
            context.Writes.Remove(StateKeys.Garbage(sequence));
        }

        return ValueTask.FromResult(CommandOutcome.Done);
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, AddReferenceCommand command, CancellationToken token)
    {
        byte[] added = StateKeys.ReferenceId(command.Blob, command.NewReference);
        if (await context.Writes.GetAsync(added, token) is not null)
        {
            return CommandOutcome.Done;
        }

        if (await context.Writes.GetAsync(StateKeys.ReferenceId(command.Blob, command.Source), token) is null)
        {
            if (!await IsSoleReferenceAsync(context, command, token))
            {
                return new CommandOutcome(MetadataError.NoSuchKey);
            }

            context.Writes.Set(StateKeys.ReferenceId(command.Blob, command.Source), Present);
        }

        context.Writes.Set(added, Present);
        if (await context.Writes.GetAsync(StateKeys.OwningKeyOf(command.Blob), token) is null)
        {
            context.KeepOwningKey(command.Blob, command.OwningBucket, command.OwningObjectKey);
        }

        return CommandOutcome.Done;
    }

    /// <summary>Gives a blob a reference set that has only its first reference.</summary>
    public static void BeginSet(ApplyContext context, BucketId bucket, ObjectKey key, BlobId blob, Guid referenceId)
    {
        context.Writes.Set(StateKeys.ReferenceId(blob, referenceId), Present);
        context.KeepOwningKey(blob, bucket, key);
    }

    /// <summary>
    /// Whether the source is a version of the blob's owning key, and the blob has no reference set yet.
    /// </summary>
    private static async ValueTask<bool> IsSoleReferenceAsync(
        ApplyContext context, AddReferenceCommand command, CancellationToken token)
    {
        if (await context.IsAnyAsync(StateKeys.ReferencePrefix(command.Blob), token))
        {
            return false;
        }

        return IsSource(await context.FindCurrentAsync(command.OwningBucket, command.OwningObjectKey, token))
            || (command.Number != 0
                && IsSource(await context.FindOlderAsync(
                    command.OwningBucket, command.OwningObjectKey, command.Number, token)));

        bool IsSource(ObjectVersion? owningKey) =>
            owningKey is { Kind: VersionKind.Object, Blob.OwningKey: null }
            && owningKey.ReferenceId == command.Source
            && owningKey.Blob.Id == command.Blob;
    }
}
