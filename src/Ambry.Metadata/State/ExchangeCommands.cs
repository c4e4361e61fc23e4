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

        var installed = command.Version is { } version ? version with { Number = context.Number, IsNull = true } : null;
        if (installed is not null && command.Kind == CommandKind.ExtendVersion)
        {
            var fields = installed.Fields.With(VersionFields.Access, current.Fields.Find(VersionFields.Access));
            installed = installed with { Tags = current.Tags, Fields = fields };
        }

        byte[] at = StateKeys.Object(command.Bucket, command.Key);
        if (installed is null)
        {
            context.Remove(at, Usage.Of(current));
        }
        else
        {
            context.SetVersion(at, installed, current);
        }

        if (!command.Absorbs)
        {
            await context.ReleaseAsync(current, token);
        }

        return new CommandOutcome(MetadataError.None, installed ?? current);
    }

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

        bool isShared = command.Absorbs
            && (current.Blob.OwningKey is not null
                || await context.IsAnyAsync(StateKeys.ReferencePrefix(current.Blob.Id), token));
        return isShared ? MetadataError.Shared
            : command.Version is { } version && !TagLimits.AreInBounds(version.Tags) ? MetadataError.TooLarge
            : MetadataError.None;
    }
}
