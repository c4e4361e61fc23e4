using Ambry.Disks;

namespace Ambry.Metadata.Storage;

/// <summary>
/// The file that tells the first start after a restore that the operator replaced the folder on purpose. Layout:
/// docs/formats.md, "Fence". Immutable.
/// </summary>
/// <param name="AreKeysChecked">Whether the restore required the key ring to open the secrets of the backup.</param>
public sealed record RestoreMark(bool AreKeysChecked)
{
    internal const string FileName = "restored";

    /// <summary>Null if the folder has served since its restore, or was never restored.</summary>
    public static async ValueTask<RestoreMark?> FindAsync(IDisk disk, string folder, CancellationToken token) =>
        await disk.TryReadAllAsync($"{folder}/{FileName}", maxBytes: 1, token).ConfigureAwait(false) is { } bytes
            ? new RestoreMark(bytes is not [0])
            : null;

    /// <summary>Durable on return.</summary>
    public static ValueTask RemoveAsync(IDisk disk, string folder, CancellationToken token)
    {
        disk.Delete($"{folder}/{FileName}");
        return disk.SyncDirectoryAsync(folder, token);
    }

    internal ValueTask WriteAsync(IDisk disk, string folder, CancellationToken token) =>
        disk.WriteAtomicAsync($"{folder}/{FileName}", new[] { (byte)(AreKeysChecked ? 1 : 0) }, token);
}
