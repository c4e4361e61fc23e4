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

    /// <summary>The store's own folders, with which a backup in them would be lost.</summary>
    public IReadOnlyList<string> DataFolders { get; init; } = [];

    /// <summary>Why this server may only read targets; null if it may write.</summary>
    public string? Refusal { get; init; }

    /// <param name="bytesPerSecond">Limits the writes; 0 for no limit.</param>
    /// <exception cref="BackupException">The address names no target that may be used.</exception>
    public async Task<IBackupTarget> OpenAsync(
        TargetAddress address, TargetUse use, long bytesPerSecond, CancellationToken token)
    {
        if (Refusal is not null && use != TargetUse.Read)
        {
            throw Refused($"No backup is changed, because {Refusal}.");
        }

        if (address.IsFolder)
        {
            string folder = Path.IsPathFullyQualified(address.Location) && !address.Location.Contains('\0')
                ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(address.Location))
                : throw Refused("A target is https://HOST/BUCKET/PREFIX, or the absolute path of a folder.");
            if (!await IsWithinAsync(folder, folders, token))
            {
                throw Refused(
                    $"The server may not use {folder}. Start it with --backup-folder, or list it in backup.folders.");
            }

            // A data disk that fails must not keep a backup from being added or run.
            Task<bool> isOwn = use == TargetUse.Create
                ? IsWithinAsync(folder, DataFolders, token)
                : Task.FromResult(false);
            if (await isOwn.CatchAsync() is not BackupException && await isOwn)
            {
                throw Refused($"{folder} lies in a data folder of this store, and would be lost with it.");
            }

            address = address with { Location = folder };
        }

        return await address.OpenAsync(use, bytesPerSecond, files, network, time, token);
    }

    private static BackupException Refused(string message) => new(BackupFault.Refused, message);

    private async Task<bool> IsWithinAsync(string folder, IReadOnlyList<string> trees, CancellationToken token)
    {
        using var limit = new CancellationTokenSource(LookLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        try
        {
            return await files.StartBlockingAsync(() => Task.FromResult(IsWithin(folder, trees)))
                .UnlessCancelledAsync(either.Token);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            throw new BackupException(BackupFault.Unavailable, $"The folder {folder} does not answer.");
        }
    }

    private static bool IsWithin(string folder, IReadOnlyList<string> trees)
    {
        try
        {
            return trees.Any(tree => new PlainFolder(folder).IsWithin(new PlainFolder(tree)));
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw Refused($"The folder {folder} cannot be opened: {fault.Message}");
        }
    }
}
