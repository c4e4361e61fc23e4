using Ambry.Disks;
using Ambry.Network;

namespace Ambry.Backup.Targets;

/// <summary>Opens a target for a server, which may use only the allowed folders. Thread safe.</summary>
/// <param name="folders">The trees that the configuration allows.</param>
internal sealed class TargetOpener(
    IReadOnlyList<string> folders, IFileSystem files, OutboundNetwork network, TimeProvider time)
{
    /// <summary>Following a link may hang on a share.</summary>
    private static readonly TimeSpan LookLimit = TimeSpan.FromSeconds(30);

    /// <param name="bytesPerSecond">Limits the writes; 0 for no limit.</param>
    /// <exception cref="BackupException">The address names no target that may be used.</exception>
    public async Task<IBackupTarget> OpenAsync(
        TargetAddress address, TargetUse use, long bytesPerSecond, CancellationToken token)
    {
        if (address.IsFolder)
        {
            string folder = Path.IsPathFullyQualified(address.Location) && !address.Location.Contains('\0')
                ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(address.Location))
                : throw Refused("A target is https://HOST/BUCKET/PREFIX, or the absolute path of a folder.");
            await RequireAllowedAsync(folder, token);
            address = address with { Location = folder };
        }

        return await address.OpenAsync(use, bytesPerSecond, files, network, time, token);
    }

    private static BackupException Refused(string message) => new(BackupFault.Refused, message);

    private async Task RequireAllowedAsync(string folder, CancellationToken token)
    {
        using var limit = new CancellationTokenSource(LookLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        try
        {
            if (!await files.StartBlockingAsync(() => Task.FromResult(IsAllowed(folder)))
                .UnlessCancelledAsync(either.Token))
            {
                throw Refused(
                    $"The server may not use {folder}. Start it with --backup-folder, or list it in backup.folders.");
            }
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            throw new BackupException(BackupFault.Unavailable, $"The folder {folder} does not answer.");
        }
    }

    private bool IsAllowed(string folder)
    {
        try
        {
            return folders.Any(allowed => new PlainFolder(folder).IsWithin(new PlainFolder(allowed)));
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw Refused($"The folder {folder} cannot be opened: {fault.Message}");
        }
    }
}
