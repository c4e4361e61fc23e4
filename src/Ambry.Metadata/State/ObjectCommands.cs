using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;

namespace Ambry.Metadata.State;

/// <summary>Applies the object commands. Stateless.</summary>
internal static class ObjectCommands
{
    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, CommitObjectCommand command, CancellationToken token)
    {
        if (await context.IsClosedAsync(command.Bucket, token))
        {
            return new CommandOutcome(MetadataError.NoSuchBucket);
        }

        var current = await context.FindCurrentAsync(command.Bucket, command.Key, token);
        if (current is not null && current.ReferenceId == command.Version.ReferenceId)
        {
            // A retry of the same commit. Replacing the version with itself would delete its blob.
            return new CommandOutcome(MetadataError.None, current);
        }

        var error = TagLimits.AreInBounds(command.Version.Tags)
            ? command.Condition.Check(current)
            : MetadataError.TooLarge;
        if (error != MetadataError.None)
        {
            return new CommandOutcome(error);
        }

        var installed = await VersionChain.InstallAsync(
            context, command.Bucket, command.Key, command.Version, current, command.Mode, token);
        return new CommandOutcome(MetadataError.None, installed);
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, DeleteObjectCommand command, CancellationToken token)
    {
        if (await context.IsClosedAsync(command.Bucket, token))
        {
            return new CommandOutcome(MetadataError.NoSuchBucket);
        }

        var current = await context.FindCurrentAsync(command.Bucket, command.Key, token);
        if (command.Mode == VersioningMode.Off && !await HasHistoryAsync(context, command, current, token))
        {
            return await RemoveAsync(context, command, current, token);
        }

        if (command.Marker is not { } seed)
        {
            // The caller did not know that the bucket is now versioned.
            return new CommandOutcome(MetadataError.Busy);
        }

        if (current is not null && current.ReferenceId == seed.ReferenceId)
        {
            return new CommandOutcome(MetadataError.None, current);
        }

        var error = command.Condition.Check(current);
        if (error != MetadataError.None)
        {
            return new CommandOutcome(error);
        }

        var marker = await VersionChain.InstallAsync(
            context, command.Bucket, command.Key, ObjectVersion.Marker(seed), current, command.Mode, token);
        return new CommandOutcome(MetadataError.None, marker);
    }

    /// <summary>
    /// Whether the key has a version history although the caller saw an unversioned bucket. If so, only the null
    /// version may be removed, and no older version may be exposed.
    /// </summary>
    private static async ValueTask<bool> HasHistoryAsync(
        ApplyContext context, DeleteObjectCommand command, ObjectVersion? current, CancellationToken token) =>
        current is not null
        && (!current.IsNull
            || ObjectLock.IsOn(current)
            || current.Kind == VersionKind.DeleteMarker
            || await VersionChain.FindNewestOlderAsync(
                context, command.Bucket, command.Key, current.Number, token) is not null);

    private static async ValueTask<CommandOutcome> RemoveAsync(
        ApplyContext context, DeleteObjectCommand command, ObjectVersion? current, CancellationToken token)
    {
        var error = current is null ? MetadataError.NoSuchKey : command.Condition.Check(current);
        if (error != MetadataError.None)
        {
            return new CommandOutcome(error);
        }

        await VersionChain.ExchangeAsync(
            context, command.Bucket, command.Key, null, current!, releases: true, isRenamed: false, token);
        return new CommandOutcome(MetadataError.None, current);
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, DeleteVersionCommand command, CancellationToken token)
    {
        if (await context.IsClosedAsync(command.Bucket, token))
        {
            return new CommandOutcome(MetadataError.NoSuchBucket);
        }

        var found = await VersionChain.FindAsync(context, command.Bucket, command.Key, command.Version, token);
        var error = command.Condition.Check(found?.Version, MetadataError.NoSuchVersion);
        if (error != MetadataError.None || found is not var (version, isCurrent))
        {
            return new CommandOutcome(error);
        }

        bool isRemoved = await VersionChain.TryRemoveAsync(
            context, command.Bucket, command.Key, version, isCurrent, command.Check ?? default, token);
        return isRemoved ? new CommandOutcome(MetadataError.None, version) : new CommandOutcome(MetadataError.Locked);
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, SetTagsCommand command, CancellationToken token)
    {
        if (await context.IsClosedAsync(command.Bucket, token))
        {
            return new CommandOutcome(MetadataError.NoSuchBucket);
        }

        if (!TagLimits.AreInBounds(command.Tags))
        {
            return new CommandOutcome(MetadataError.TooLarge);
        }

        var found = command.Version is { } selector
            ? await VersionChain.FindAsync(context, command.Bucket, command.Key, selector, token)
            : await context.FindCurrentAsync(command.Bucket, command.Key, token) is { } current
                ? (current, true)
                : null;
        if (found is not var (version, isCurrent))
        {
            return new CommandOutcome(
                command.Version is null ? MetadataError.NoSuchKey : MetadataError.NoSuchVersion);
        }

        if (version.Kind == VersionKind.DeleteMarker)
        {
            return new CommandOutcome(MetadataError.NoSuchKey, version);
        }

        var tagged = context.Stamp(version with { Tags = command.Tags }, (stamps, now) => stamps with { Tags = now });
        VersionChain.Update(context, command.Bucket, command.Key, tagged, isCurrent, VersionPart.Tags);
        return new CommandOutcome(MetadataError.None, tagged);
    }
}
