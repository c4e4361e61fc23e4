using Ambry.Metadata.Commands;

namespace Ambry.Metadata.State;

/// <summary>
/// Checks that an expiry still applies, then deletes as a client without the right to bypass locks would. Stateless.
/// </summary>
internal static class ExpireCommands
{
    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, ExpireCommand command, CancellationToken token)
    {
        if (!await StillAppliesAsync(context, command, token))
        {
            return new CommandOutcome(MetadataError.PreconditionFailed);
        }

        Command deletion = command.Expiry.Kind == ExpiryKind.Current
            ? new DeleteObjectCommand(command.Bucket, command.Key, default, command.Mode, command.Marker)
            : new DeleteVersionCommand(
                command.Bucket, command.Key, command.Expiry.Version, default, new LockCheck(command.Marker.Now));
        return await ObjectCommands.ApplyAsync(context, deletion, token);
    }

    private static async ValueTask<bool> StillAppliesAsync(
        ApplyContext context, ExpireCommand command, CancellationToken token)
    {
        var (bucket, key, expiry, _, _) = command;
        if (await VersionChain.FindAsync(context, bucket, key, expiry.Version, token) is not var (version, isCurrent)
            || version.ReferenceId != expiry.ReferenceId
            || !expiry.Tags.All(version.Tags.Contains))
        {
            return false;
        }

        return expiry.Kind switch
        {
            ExpiryKind.Current => isCurrent && !version.IsDeleteMarker,
            ExpiryKind.Noncurrent => !isCurrent && await HasNewerAsync(context, command, version, token),
            _ => isCurrent
                && version.IsDeleteMarker
                && await VersionChain.FindNewestOlderAsync(context, bucket, key, version.Number, token) is null,
        };
    }

    /// <summary>
    /// Versions written after the listing do not count: the version may have been current in between.
    /// </summary>
    private static async ValueTask<bool> HasNewerAsync(
        ApplyContext context, ExpireCommand command, ObjectVersion version, CancellationToken token)
    {
        var (bucket, key, expiry, _, _) = command;
        if (expiry.NewestListed <= version.Number)
        {
            return false;
        }

        var current = await context.FindCurrentAsync(bucket, key, token);
        int missing = expiry.NewerMin - (current!.Number <= expiry.NewestListed ? 1 : 0);
        if (missing <= 0)
        {
            return true;
        }

        var newer = await context.Writes.ScanAsync(
            StateKeys.Older(bucket, key, expiry.NewestListed),
            StateKeys.Older(bucket, key, version.Number),
            missing,
            token);
        return newer.Count >= missing;
    }
}
