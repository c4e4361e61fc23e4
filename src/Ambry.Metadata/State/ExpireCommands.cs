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

        var (bucket, key, expiry, mode, marker) = command;
        return expiry.Kind == ExpiryKind.Current
            ? await ObjectCommands.ApplyAsync(
                context, new DeleteObjectCommand(bucket, key, default, mode, marker), token)
            : await ObjectCommands.ApplyAsync(
                context, new DeleteVersionCommand(bucket, key, expiry.Version, default, new(marker.Now)), token);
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
        if (!VersionOrder.IsNewer(expiry.NewestListed, version.Number))
        {
            return false;
        }

        var current = await context.FindCurrentAsync(bucket, key, token);
        int missing = expiry.NewerMin - (VersionOrder.IsNewer(current!.Number, expiry.NewestListed) ? 0 : 1);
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
