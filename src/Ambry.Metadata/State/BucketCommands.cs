using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;

namespace Ambry.Metadata.State;

/// <summary>Applies the bucket commands. Stateless.</summary>
internal static class BucketCommands
{
    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, CreateBucketCommand command, CancellationToken token)
    {
        if (await context.Writes.GetAsync(StateKeys.Bucket(command.Name), token) is { } bytes)
        {
            var present = StoredValues.Bucket(bytes);
            return present.IsDeleting
                ? new CommandOutcome(MetadataError.Busy)
                : new CommandOutcome(MetadataError.BucketExists, Bucket: present.Record);
        }

        ulong number = await context.NextAsync(StateKeys.NextBucket, token);
        var record = new BucketRecord(
            new BucketId(checked((uint)number)),
            command.Name,
            command.Now,
            command.Owner,
            command.Region,
            command.ShardCount)
        {
            Settings = command.Settings ?? BucketSettings.None,
        };
        context.SetBucket(new StoredBucket(record, IsDeleting: false));
        context.RecordBucket(record.Id, record.Name);
        return new CommandOutcome(MetadataError.None, Bucket: record);
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, SetBucketSettingCommand command, CancellationToken token)
    {
        var stored = await context.Writes.GetAsync(StateKeys.Bucket(command.Name), token) is { } bytes
            ? StoredValues.Bucket(bytes)
            : null;
        if (stored is null || stored.IsDeleting || stored.Record.Id != command.Bucket)
        {
            return new CommandOutcome(MetadataError.NoSuchBucket);
        }

        var settings = command.Value is { } value
            ? stored.Record.Settings.SetItem(command.Setting, value)
            : stored.Record.Settings.Remove(command.Setting);
        if (!BucketSettings.IsInBounds(command.Setting, command.Value) || !BucketSettings.IsInBounds(settings))
        {
            return new CommandOutcome(MetadataError.TooLarge);
        }

        var record = stored.Record with { Settings = settings };
        if (!BucketLock.AllowsChange(stored.Record, record))
        {
            return new CommandOutcome(MetadataError.InvalidBucketState);
        }

        context.SetBucket(stored with { Record = record });
        context.RecordBucket(record.Id, record.Name, command.Setting);
        return new CommandOutcome(MetadataError.None, Bucket: record);
    }
}
