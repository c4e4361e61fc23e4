using Ambry.Disks;
using Ambry.Import.Setup;

namespace Ambry.Import.Drives;

/// <summary>
/// Facts about MinIO's drives that must outlast a loss or a restore of the metadata. Each is an empty file in every
/// folder of the store, and one of them suffices. Calls block. Thread safe.
/// </summary>
internal sealed class DriveMarks(IReadOnlyList<string> folders)
{
    /// <summary>Clients have used this store, so an import from scratch would undo their deletions.</summary>
    public const string Served = ".minio-served";

    /// <inheritdoc cref="DriveState.IsFreed"/>
    public const string Freed = ".minio-freed";

    /// <summary>The store has content that release 0.4.0 misread, and that a repair has left.</summary>
    public const string Misread = ".minio-misread";

    private bool? _wasMisread;

    /// <summary>As of the first call, so that the disks of an idle store may sleep.</summary>
    public bool WasMisread => _wasMisread ??= Has(Misread);

    /// <summary>Not empty: it has the copy of MinIO's stored settings.</summary>
    public const string Settings = ".minio-settings";

    /// <summary>False if a release that left MinIO's settings and rules behind has moved the store.</summary>
    public bool TakesRules => Has(Settings) || !Has(Served);

    /// <summary>Names the deployment that was imported.</summary>
    public static string Of(DriveLayout layout) => $".minio-{CanonicalText.DigestOf(layout.Drives[0].Deployment)}";

    public bool Has(string mark) => folders.Any(folder => PathKinds.IsListed(Path.Join(folder, mark)));

    public async Task SetAsync(string mark, CancellationToken token)
    {
        Task[] writes = [.. folders.Where(Directory.Exists).Select(WriteAsync)];
        await Task.WhenAll(writes).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!Array.Exists(writes, one => one.IsCompletedSuccessfully))
        {
            await Task.WhenAll(writes);
        }

        async Task WriteAsync(string folder)
        {
            using var disk = new FileDisk(folder, new FileDiskOptions { ReadThreads = 1, WriteThreads = 1 });
            await disk.WriteAtomicAsync(mark, ReadOnlyMemory<byte>.Empty, token);
        }
    }
}
