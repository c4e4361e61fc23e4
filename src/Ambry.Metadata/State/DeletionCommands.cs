using System.Buffers.Binary;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Undo;

namespace Ambry.Metadata.State;

/// <summary>
/// Applies the commands that delete buckets. Several processes may run attempts at once. A shard ignores attempts older
/// than the newest it has seen, so a slow attempt can neither reopen a bucket that a newer one closed nor remove one
/// that a newer one left open. Stateless.
/// </summary>
internal static class DeletionCommands
{
    /// <summary>A newer attempt has taken over.</summary>
    private static readonly CommandOutcome Superseded = new(MetadataError.PreconditionFailed);

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, BeginDeletionCommand command, CancellationToken token)
    {
        var present = await FindAsync(context, command.Bucket, command.Name, token);
        if (present is null || (command.OnlyIfBegun && !present.IsDeleting))
        {
            return new CommandOutcome(MetadataError.NoSuchBucket);
        }

        context.SetBucket(present with { IsDeleting = true });
        SetNewest(context, command.Bucket, context.Number);
        return new CommandOutcome(MetadataError.None, Number: context.Number);
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, EndDeletionCommand command, CancellationToken token)
    {
        var present = await FindAsync(context, command.Bucket, command.Name, token);
        if (present is null)
        {
            return new CommandOutcome(MetadataError.NoSuchBucket);
        }

        if (!present.IsDeleting || await NewestAsync(context, command.Bucket, token) != command.Attempt)
        {
            return Superseded;
        }

        if (command.Kind == CommandKind.RemoveDeleted)
        {
            TrashCommands.KeepBucket(context, present.Record);
            context.RemoveBucket(command.Name);
            context.RecordBucket(command.Bucket, command.Name);
        }
        else
        {
            context.SetBucket(present with { IsDeleting = false });
        }

        return CommandOutcome.Done;
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, CloseForDeletionCommand command, CancellationToken token)
    {
        if (await NewestAsync(context, command.Bucket, token) > command.Attempt)
        {
            return Superseded;
        }

        SetNewest(context, command.Bucket, command.Attempt);
        byte[] mark = StateKeys.Closed(command.Bucket);
        if (command.Kind == CommandKind.ReopenAfterDeletion)
        {
            context.Writes.Remove(mark);
            return CommandOutcome.Done;
        }

        if (await context.IsAnyAsync(StateKeys.BucketPrefix(StateKeys.ObjectTable, command.Bucket), token)
            || await context.IsAnyAsync(StateKeys.BucketPrefix(StateKeys.UploadTable, command.Bucket), token))
        {
            return new CommandOutcome(MetadataError.BucketNotEmpty);
        }

        context.Writes.Set(mark, new byte[] { 1 });
        await (context.Counters?.CloseAsync(command.Bucket, token) ?? ValueTask.CompletedTask);
        return CommandOutcome.Done;
    }

    private static async ValueTask<StoredBucket?> FindAsync(
        ApplyContext context, BucketId bucket, string name, CancellationToken token) =>
        await context.Writes.GetAsync(StateKeys.Bucket(name), token) is { } bytes
            && StoredValues.Bucket(bytes) is var present && present.Record.Id == bucket
            ? present
            : null;

    private static async ValueTask<ulong> NewestAsync(
        ApplyContext context, BucketId bucket, CancellationToken token) =>
        await context.Writes.GetAsync(StateKeys.Deletion(bucket), token) is { } bytes
            ? StoredValues.Counter(bytes)
            : 0;

    private static void SetNewest(ApplyContext context, BucketId bucket, ulong attempt)
    {
        byte[] value = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(value, attempt);
        context.Writes.Set(StateKeys.Deletion(bucket), value);
    }
}
