using Ambry.Metadata.Commands;

namespace Ambry.Metadata.State;

/// <summary>Applies the exchange of a version. Stateless.</summary>
internal static class ExchangeCommands
{
    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, ExchangeCommand command, CancellationToken token)
    {
        if (await context.IsClosedAsync(command.Bucket, token))
        {
            return new CommandOutcome(MetadataError.NoSuchBucket);
        }

        var current = await context.FindCurrentAsync(command.Bucket, command.Key, token);
        if (command.Version is { } same && current?.ReferenceId == same.ReferenceId)
        {
            // A retry of the same exchange.
            return new CommandOutcome(MetadataError.None, current);
        }

        var error = await CheckAsync(context, command, current, token);
        if (error != MetadataError.None || current is null)
        {
            return new CommandOutcome(error);
        }

        var version = command is { Kind: CommandKind.ExtendVersion, Version: { } extended }
            ? Inherit(extended, current)
            : command.Version;
        bool isRenamed = version is null && await IsSharedAsync(context, current, token);
        var installed = await VersionChain.ExchangeAsync(
            context, command.Bucket, command.Key, version, current, releases: !command.Absorbs, isRenamed, token);
        return new CommandOutcome(MetadataError.None, installed ?? current);
    }

    /// <summary>Returns the installed version, or the one that a marker has hidden.</summary>
    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, SupersedeCommand command, CancellationToken token)
    {
        var current = await context.FindCurrentAsync(command.Bucket, command.Key, token);
        if (current is not { IsDeleteMarker: false })
        {
            return new CommandOutcome(MetadataError.NoSuchKey);
        }

        if (current.ReferenceId != command.Present)
        {
            return current.ReferenceId == command.Version.ReferenceId
                ? new CommandOutcome(MetadataError.None, current)
                : new CommandOutcome(MetadataError.PreconditionFailed);
        }

        var version = command.KeepsTags ? Inherit(command.Version, current) : command.Version;
        var installed = await VersionChain.InstallAsync(
            context, command.Bucket, command.Key, version, current, command.Mode, token);
        return new CommandOutcome(MetadataError.None, installed.IsDeleteMarker ? current : installed);
    }

    /// <summary>Tags and the ACL change in place, so the caller may have seen older ones.</summary>
    private static ObjectVersion Inherit(ObjectVersion version, ObjectVersion current) => version with
    {
        Tags = current.Tags,
        Fields = version.Fields.With(VersionFields.Access, current.Fields.Find(VersionFields.Access)),
    };

    private static async ValueTask<bool> IsSharedAsync(
        ApplyContext context, ObjectVersion version, CancellationToken token) => version.Blob.OwningKey is not null
        || await context.IsAnyAsync(StateKeys.ReferencePrefix(version.Blob.Id), token);

    private static async ValueTask<MetadataError> CheckAsync(
        ApplyContext context, ExchangeCommand command, ObjectVersion? current, CancellationToken token)
    {
        if (current is null or { Kind: VersionKind.DeleteMarker })
        {
            return MetadataError.NoSuchKey;
        }

        if (current.ReferenceId != command.Present)
        {
            return MetadataError.PreconditionFailed;
        }

        // The bucket now has versions, which an exchange must neither remove nor expose.
        if (!current.IsNull
            || ObjectLock.IsOn(current)
            || await VersionChain.FindNewestOlderAsync(
                context, command.Bucket, command.Key, current.Number, token) is not null)
        {
            return MetadataError.Busy;
        }

        bool isShared = command.Absorbs && await IsSharedAsync(context, current, token);
        return isShared ? MetadataError.Shared
            : command.Version is { } version && !TagLimits.AreInBounds(version.Tags) ? MetadataError.TooLarge
            : MetadataError.None;
    }
}
