using Ambry.Disks;

namespace Ambry.Tests.Log;

internal static class DiskFileExtensions
{
    /// <summary>Appends and syncs as a log does, but allows no zeros after the parts.</summary>
    public static ValueTask CommitAsync(this IDiskFile file, long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts)
    {
        long end = offset + PartReader.BytesOf(parts);
        return file.AppendAndSyncAsync(offset, parts, new AppendBounds(end, end), default);
    }
}
