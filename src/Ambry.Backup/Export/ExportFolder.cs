using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Ambry.Backup.Format;
using Ambry.Disks;
using Ambry.Metadata;

namespace Ambry.Backup.Export;

/// <summary>
/// Places objects in an empty folder as BUCKET/KEY. A key that is no safe path, or whose path is taken, gets a hash as
/// its name and a line in a list. No file is overwritten, and none has its name before it is whole. Keys come in
/// order. One caller at a time.
/// </summary>
internal sealed class ExportFolder(IDisk disk) : IDisposable
{
    public const string EscapedList = $"{Escaped}/keys.jsonl";

    // No bucket is written under a name that begins with an underscore.
    private const string Escaped = "_escaped";
    private const string Unfinished = "_unfinished";

    private const int NameBytesMax = 255;

    private static readonly SearchValues<char> NotInNames =
        SearchValues.Create([.. Path.GetInvalidFileNameChars(), '\\']);

    // The written files whose keys are prefixes of the last key. A later key may need one's name for a folder.
    private readonly List<(string Path, ObjectKey Key)> _prefixes = [];
    private IDiskFile? _list;
    private long _listBytes;

    public long EscapedCount { get; private set; }

    /// <summary>Opens the file that <see cref="PlaceAsync"/> will name.</summary>
    public IDiskFile Begin()
    {
        disk.Delete(Unfinished);
        return disk.Open(Unfinished, create: true);
    }

    /// <summary>Returns the file's path.</summary>
    public async Task<string> PlaceAsync(string bucket, ObjectKey key, CancellationToken token)
    {
        if (PathOf(bucket, key) is { } path && await TryClaimAsync(bucket, path, isFolder: false, token))
        {
            _prefixes.Add((path, key));
            return path;
        }

        return await EscapeAsync(Unfinished, bucket, key, token);
    }

    /// <summary>Makes the folder for a key that ends with a slash, or for a bucket if the key is empty.</summary>
    public async Task<bool> TryMakeFolderAsync(string bucket, ObjectKey key, CancellationToken token) =>
        (key.Span.IsEmpty ? (IsSafeBucket(bucket) ? bucket : null) : PathOf(bucket, new(key.Bytes[..^1]))) is { } path
        && await TryClaimAsync(bucket, path, isFolder: true, token);

    public void Dispose()
    {
        _list?.Dispose();
        disk.Delete(Unfinished);
    }

    private static string? PathOf(string bucket, ObjectKey key) =>
        IsSafeBucket(bucket) && Utf8.IsValid(key.Span) && key.ToString().Split('/').All(IsSafe)
            ? $"{bucket}/{key}"
            : null;

    private static bool IsSafeBucket(string bucket) => IsSafe(bucket) && bucket[0] != '_';

    private static bool IsSafe(string name) =>
        name is not ("" or "." or "..") && Encoding.UTF8.GetByteCount(name) <= NameBytesMax
        && !name.AsSpan().ContainsAny(NotInNames) && !name.Any(char.IsControl)

        // Windows drops a final dot or blank, and takes a name such as NUL for a device.
        && (!OperatingSystem.IsWindows() || Path.GetFileName(Path.GetFullPath(name)) == name);

    private async Task<bool> TryClaimAsync(string bucket, string path, bool isFolder, CancellationToken token)
    {
        string folder = isFolder ? path : path[..path.LastIndexOf('/')];
        _prefixes.RemoveAll(one => !path.StartsWith(one.Path, StringComparison.Ordinal));
        int at = _prefixes.FindIndex(one => $"{folder}/".StartsWith($"{one.Path}/", StringComparison.Ordinal));
        if (at >= 0)
        {
            // One file gives way, rather than all that lie below its name.
            await EscapeAsync(_prefixes[at].Path, bucket, _prefixes[at].Key, token);
            _prefixes.RemoveAt(at);
        }

        try
        {
            disk.CreateDirectory(folder);
            if (isFolder || disk.FileExists(path))
            {
                return isFolder;
            }

            disk.Rename(Unfinished, path);
            return true;
        }
        catch (IOException refused) when (refused is not DiskFullException)
        {
            // The file system refuses the name, or ignores its case. If the disk fails, so does the escape.
            return false;
        }
    }

    private async Task<string> EscapeAsync(string from, string bucket, ObjectKey key, CancellationToken token)
    {
        string name = Convert.ToHexStringLower(SHA256.HashData([.. Encoding.UTF8.GetBytes($"{bucket}/"), .. key.Span]));
        string path = $"{Escaped}/{name}";
        path = disk.FileExists(path) ? $"{path}-{EscapedCount}" : path;
        disk.CreateDirectory(Escaped);
        disk.Rename(from, path);
        var line = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(line, RowCodec.Options))
        {
            json.WriteStartObject();
            json.WriteString("file", path);
            json.WriteString("bucket", bucket);
            json.WritePropertyName("key");
            RowCodec.WriteKey(json, key);
            json.WriteEndObject();
        }

        line.Write("\n"u8);
        _list ??= disk.Open(EscapedList, create: true);
        await _list.WriteAsync(_listBytes, [line.WrittenMemory], token);
        _listBytes += line.WrittenCount;
        EscapedCount++;
        return path;
    }
}
