using System.Globalization;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Gateway.AccessLogs;

namespace Ambry.Node.AccessLogs;

/// <summary>
/// The numbered files of one category. It keeps no file open between appends, so an operator may delete or move any of
/// them. One append runs at a time.
/// </summary>
internal sealed class LogFiles(IDisk disk, AccessCategory category, long? sizeBytes)
{
    /// <summary>No bucket can have this name. Users of MinIO keep a folder for each bucket beside it.</summary>
    public const string Folder = "access_log";

    private const string Suffix = ".jsonl";
    private const int FilesKept = 8;

    /// <summary>The log leaves the last space to the metadata store, which needs it to delete objects.</summary>
    private const long FreeBytesMin = 32 << 20;

    private long? _fileBytesMax;

    public string Name { get; } = category.ToString().ToLowerInvariant();

    /// <summary>The most blocks that one append may have.</summary>
    public int BlocksMax => (int)Math.Clamp(FileBytesMax / LineBuffer.BlockBytes / 8, 1, 64);

    private long FileBytesMax => _fileBytesMax ??=
        (sizeBytes ?? Math.Clamp(disk.TotalBytes / 100, 1 << 20, AccessLogSettings.SizeKey.Absent)) / FilesKept;

    public string PathOf(long number) => $"{Folder}/{Name}-{number:D8}{Suffix}";

    /// <summary>Returns the numbers of the files, oldest first.</summary>
    public List<long> List() => [.. disk.ListFiles(Folder).Select(NumberOf).Where(number => number > 0).Order()];

    /// <exception cref="IOException">The disk is full or has failed. Some of the lines may be in the file.</exception>
    public async Task AppendAsync(List<ReadOnlyMemory<byte>> lines, CancellationToken token)
    {
        long bytes = lines.Sum(part => (long)part.Length);
        disk.RequireFree(FreeBytesMin + bytes);
        using IDiskFile file = OpenWithRoom(bytes + 1);
        long end = file.LengthBytes;
        byte[] last = new byte[1];
        if (end > 0 && await file.ReadAsync(end - 1, last, token) == 1 && last[0] != '\n')
        {
            // Ends a torn line, which would otherwise spoil the next one.
            lines.Insert(0, "\n"u8.ToArray());
        }

        await file.WriteAsync(end, lines, token);
        if (category is AccessCategory.Changes or AccessCategory.Deletions)
        {
            // Makes the lines durable, and then the names of a new file and of its folder.
            await file.SyncAsync(token);
            if (end == 0)
            {
                await disk.SyncDirectoryAsync(Folder, token);
                await disk.SyncDirectoryAsync("", token);
            }
        }
    }

    private IDiskFile OpenWithRoom(long bytes)
    {
        List<long> numbers = List();
        if (numbers is [.., long newest])
        {
            IDiskFile file = disk.Open(PathOf(newest), create: true);
            if (file.LengthBytes + bytes <= FileBytesMax)
            {
                return file;
            }

            file.Dispose();
        }

        foreach (long old in numbers.SkipLast(FilesKept - 1))
        {
            disk.Delete(PathOf(old));
        }

        disk.CreateDirectory(Folder);
        return disk.Open(PathOf(numbers.LastOrDefault() + 1), create: true);
    }

    private long NumberOf(string file) =>
        file.Split('-', '.') is [_, var digits, _]
        && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out long number)
        && PathOf(number) == $"{Folder}/{file}"
            ? number
            : 0;
}
