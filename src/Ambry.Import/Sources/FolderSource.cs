using System.Runtime.CompilerServices;
using System.Text;
using Ambry.Disks;
using Ambry.Metadata;
using Microsoft.AspNetCore.StaticFiles;

namespace Ambry.Import.Sources;

/// <summary>
/// A tree of files as a source: a path is a key, and an empty folder a key that ends in '/'. A listing holds one
/// folder's names for each level. Thread safe.
/// </summary>
/// <param name="into">The bucket that the whole tree is; null if each subfolder is one.</param>
internal sealed class FolderSource(PlainFolder folder, string? into) : IImportSource
{
    private const char NotUtf8 = '\uFFFD';

    /// <summary>The file system's own folders: what fsck has found, and the snapshots of a filer or of ZFS.</summary>
    private static readonly string[] SystemFolders = ["lost+found", ".snapshot", "~snapshot", ".zfs"];

    private static readonly FileExtensionContentTypeProvider Types = new();

    private readonly MinioFiles _minio = new(folder);

    public async Task<IReadOnlyDictionary<string, DateTimeOffset?>> ListBucketsAsync(CancellationToken token) =>
        await RunAsync(
            () =>
            {
                _minio.CheckLayout();
                PlainEntry[] top = [.. folder.List("").Where(entry => !IsNoBucket(entry))];
                if (into is null && Array.Find(top, entry => entry.Kind != PlainKind.Folder) is { } stray)
                {
                    throw SourceException.Refused($"{stray.Name} is in no subfolder, and so in no bucket; use --into");
                }

                string[] names = into is null ? [.. top.Select(entry => entry.Name)] : [into];
                return names.ToDictionary(name => name, _ => (DateTimeOffset?)null);
            },
            token);

    /// <summary>The names beside the buckets, which are not imported.</summary>
    public Task<string[]> ListBesideBucketsAsync(CancellationToken token) => RunAsync<string[]>(
        () => into is null ? [.. folder.List("").Where(IsNoBucket).Select(one => one.Name).Except([".minio.sys"])] : [],
        token);

    public Task<SourceSettings> ReadSettingsAsync(string bucket, CancellationToken token) => RunAsync(
        () =>
        {
            var settings = new SourceSettings(new SourceBucket(bucket, false, false, false));
            _minio.AddSettings(settings);
            return settings;
        },
        token);

    public async IAsyncEnumerable<SourceVersion> ListAsync(
        SourceBucket bucket, SourceQuery query, [EnumeratorCancellation] CancellationToken token)
    {
        await RequireMountedAsync("", token);
        IAsyncEnumerable<SourceVersion> keys = WalkAsync(bucket, "", query, token);
        await foreach (SourceVersion entry in query.Delimiter.Span.IsEmpty ? keys : RollUpAsync(keys, query))
        {
            yield return entry;
        }
    }

    public async Task<IReadOnlyList<SourceVersion>> ListKeyAsync(
        SourceBucket bucket, ObjectKey key, CancellationToken token)
    {
        await RequireMountedAsync(PathOf(bucket, ""), token);

        string name = key.ToString();
        if (name.Split('/')[..^1].Any(SystemFolders.Contains))
        {
            return [];
        }

        // A folder is a key only if it is empty or unreadable, and a name that is not UTF-8 cannot be looked up.
        return name.EndsWith('/') || name.Contains(NotUtf8)
            ? await WalkAsync(bucket, "", new(key), token).Take(1).Where(one => one.Key == key).ToListAsync(token)
            : await RunAsync<IReadOnlyList<SourceVersion>>(
                () => folder.Find(PathOf(bucket, name)) is { Kind: not PlainKind.Folder } entry
                    ? [ToVersion(bucket, name, entry)]
                    : [],
                token);
    }

    public Task<SourceObject> OpenAsync(
        SourceBucket bucket, SourceVersion version, bool withContent, CancellationToken token) => RunAsync(
        () =>
        {
            var headers = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
            if (Types.TryGetContentType($"{version.Key}", out string? type))
            {
                headers["Content-Type"] = type;
            }

            var (labels, parts) = _minio.Describe(bucket.Name, version, headers);
            Stream content = withContent ? Open(bucket, version) : Stream.Null;
            return new SourceObject(headers, labels, content) { Parts = parts };
        },
        token);

    public async Task<SourceLabels> ReadLabelsAsync(
        SourceBucket bucket, SourceVersion version, CancellationToken token) =>
        (await OpenAsync(bucket, version, withContent: false, token)).Labels;

    public Task<Stream> OpenRangeAsync(
        SourceBucket bucket, SourceVersion version, long offset, long length, CancellationToken token) => RunAsync(
        () =>
        {
            Stream file = Open(bucket, version);
            file.Position = offset;
            return file;
        },
        token);

    public void Dispose()
    {
    }

    private static bool IsSystem(PlainEntry entry) =>
        entry.Kind == PlainKind.Folder && SystemFolders.Contains(entry.Name);

    private static bool IsNoBucket(PlainEntry entry) => entry.Name.StartsWith('.') || IsSystem(entry);

    /// <summary>A network file system may block for long, so no request's thread calls it.</summary>
    private static async Task<T> RunAsync<T>(Func<T> read, CancellationToken token)
    {
        try
        {
            return await Task.Run(read, token);
        }
        catch (FileNotFoundException)
        {
            throw SourceException.Changed();
        }
        catch (Exception fault) when (fault is UnauthorizedAccessException or (IOException and not SourceException))
        {
            throw SourceException.Refused(fault.Message.TrimEnd('.'));
        }
    }

    public static async IAsyncEnumerable<SourceVersion> RollUpAsync(
        IAsyncEnumerable<SourceVersion> keys, SourceQuery query)
    {
        ObjectKey last = query.After;
        await foreach (SourceVersion version in keys)
        {
            int at = version.Key.Span[query.Prefix.Span.Length..].IndexOf(query.Delimiter.Span);
            int end = query.Prefix.Span.Length + at + query.Delimiter.Span.Length;
            SourceVersion entry = at < 0 ? version : SourceVersion.OfPrefix(new ObjectKey(version.Key.Bytes[..end]));
            if (entry.Key != last)
            {
                last = entry.Key;
                yield return entry;
            }
        }
    }

    private string PathOf(SourceBucket bucket, string key) => into is null ? $"{bucket.Name}/{key}" : key;

    private SourceVersion ToVersion(SourceBucket bucket, string key, PlainEntry entry) => new(
        new ObjectKey(Encoding.UTF8.GetBytes(key)),
        Id: null,
        entry.SizeBytes,
        _minio.FindETag(bucket.Name, key),
        SourceVersion.ToMilliseconds(entry.ModifiedAt));

    private Stream Open(SourceBucket bucket, SourceVersion version)
    {
        string path = PathOf(bucket, $"{version.Key}");
        return folder.Find(path.TrimEnd('/'))?.Kind switch
        {
            PlainKind.Link => throw SourceException.Refused("it is a symbolic link"),
            PlainKind.Folder when path.EndsWith('/') =>
                folder.List(path).All(IsSystem) ? Stream.Null : throw SourceException.Changed(),
            null when path.Contains(NotUtf8) => throw SourceException.Refused("its name is not UTF-8"),
            _ => folder.OpenRead(path),
        };
    }

    /// <summary>A file system that is not mounted must not pass for one without files.</summary>
    private async Task RequireMountedAsync(string path, CancellationToken token)
    {
        if (!await RunAsync(() => folder.List(path).Any(), token))
        {
            throw new SourceException(SourceFault.Unavailable, "the folder is empty; is its file system mounted?");
        }
    }

    /// <summary>An unreadable folder counts as empty. Opening its key then fails, and the walk goes on.</summary>
    private async Task<bool> HasEntriesAsync(string path, CancellationToken token)
    {
        try
        {
            return await RunAsync(() => !folder.List(path).All(IsSystem), token);
        }
        catch (SourceException)
        {
            return false;
        }
    }

    /// <param name="prefix">Empty, or a folder's key with its '/'.</param>
    private async IAsyncEnumerable<SourceVersion> WalkAsync(
        SourceBucket bucket, string prefix, SourceQuery query, [EnumeratorCancellation] CancellationToken token)
    {
        var entries = await RunAsync(() => folder.List(PathOf(bucket, prefix)).ToList(), token);
        var sorted = entries
            .Select(entry => (Entry: entry, Name: prefix + entry.Name + (entry.Kind == PlainKind.Folder ? "/" : "")))
            .Select(item => (item.Entry, item.Name, Key: new ObjectKey(Encoding.UTF8.GetBytes(item.Name))))
            .OrderBy(item => item.Key);
        foreach ((PlainEntry entry, string name, ObjectKey key) in sorted)
        {
            bool isListed = key.Span.StartsWith(query.Prefix.Span) && key.CompareTo(query.After) > 0;
            if (IsSystem(entry))
            {
                if (isListed)
                {
                    query.Report?.Tally(ImportCounters.LeftOut, $"{bucket.Name}/{name}: it belongs to the file system");
                }
            }
            else if (entry.Kind != PlainKind.Folder
                || (isListed && !await HasEntriesAsync(PathOf(bucket, name), token)))
            {
                if (isListed)
                {
                    yield return ToVersion(bucket, name, entry);
                }
            }
            else if (key == query.After
                ? await HasEntriesAsync(PathOf(bucket, name), token)
                : isListed || query.Prefix.Span.StartsWith(key.Span) || query.After.Span.StartsWith(key.Span))
            {
                // One key stands for all those of a folder that the delimiter rolls up.
                bool isRolledUp = isListed && query.Delimiter.Span is [(byte)'/'] && key != query.Prefix;
                await foreach (SourceVersion version in WalkAsync(bucket, name, query, token)
                    .Take(isRolledUp ? 1 : int.MaxValue))
                {
                    yield return version;
                }
            }
        }
    }
}
