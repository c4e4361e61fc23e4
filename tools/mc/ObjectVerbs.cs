using System.Globalization;
using System.Text.Json.Nodes;
using Ambry.S3.Client;

namespace Ambry.Mc;

/// <summary>Lists and removes objects.</summary>
internal static class ObjectVerbs
{
    public static readonly Verb[] All =
    [
        new("ls", "TARGET...", ListAsync) { Flags = "recursive|r" },
        new("rm", "TARGET...", RemoveAsync) { Flags = "recursive|r force older-than=" },
    ];

    /// <summary>The target's key as a folder: empty, or with a slash at its end.</summary>
    public static string FolderOf(Target target) => target.Key is "" or [.., '/'] ? target.Key : target.Key + "/";

    /// <summary>The object of the target's key if there is one, and all objects in the folder of that name.</summary>
    public static IAsyncEnumerable<ListedEntry> ListBelowAsync(Target target) =>
        target.S3.ListObjectsAsync(target.Bucket, target.Key, delimiter: null, default).Where(
            entry => entry.Name == target.Key || entry.Name.StartsWith(FolderOf(target), StringComparison.Ordinal));

    public static string? HeaderOf(HttpResponseMessage response, string name) =>
        response.Headers.TryGetValues(name, out var values) ? values.First() : null;

    private static async Task ListAsync(Invocation run)
    {
        run.Arguments.FindAll(run.IsLocal).ForEach(path => ListLocal(run, path));
        foreach (Target target in run.Arguments.Where(text => !run.IsLocal(text)).Select(run.Server))
        {
            if (target.Bucket.Length > 0)
            {
                await ListBucketAsync(run, target, shownAs: "");
                continue;
            }

            foreach (ListedEntry bucket in await target.S3.ListBucketsAsync(default))
            {
                Print(run, target.Url, bucket, $"{bucket.Name}/");
                if (run.Has("recursive"))
                {
                    await ListBucketAsync(run, target with { Bucket = bucket.Name }, $"{bucket.Name}/");
                }
            }
        }
    }

    /// <summary>A name that matches nothing is no error, and health checks for MinIO depend on that.</summary>
    private static void ListLocal(Invocation run, string path)
    {
        (string folder, string start) = Directory.Exists(path) ? (path, "")
            : (Path.GetDirectoryName(Path.GetFullPath(path))!, Path.GetFileName(path));
        var depth = run.Has("recursive") ? SearchOption.AllDirectories : SearchOption.TopDirectoryOnly;
        foreach (FileSystemInfo found in new DirectoryInfo(folder).EnumerateFileSystemInfos("*", depth))
        {
            string name = Path.GetRelativePath(folder, found.FullName) + (found is DirectoryInfo ? "/" : "");
            if (name.StartsWith(start, StringComparison.Ordinal))
            {
                var entry = new ListedEntry(name, (found as FileInfo)?.Length ?? 0, found.LastWriteTimeUtc);
                Print(run, Path.GetFullPath(folder), entry, name);
            }
        }
    }

    /// <summary>A key that names a folder lists that folder. Any other key is the beginning of the names.</summary>
    private static async Task ListBucketAsync(Invocation run, Target target, string shownAs)
    {
        string folder = FolderOf(target);
        bool isFolder = folder == target.Key || await target.S3.ListObjectsAsync(target.Bucket, folder, "/", default)
            .AnyAsync();
        string prefix = isFolder ? folder : target.Key;
        string url = (target with { Key = prefix }).Url;
        string? delimiter = run.Has("recursive") ? null : "/";
        await foreach (ListedEntry entry in target.S3.ListObjectsAsync(target.Bucket, prefix, delimiter, default))
        {
            Print(run, url, entry, shownAs + entry.Name[(prefix.LastIndexOf('/') + 1)..]);
        }
    }

    private static void Print(Invocation run, string url, ListedEntry entry, string name)
    {
        var fields = new
        {
            type = name is "" or [.., '/'] ? "folder" : "file",
            lastModified = (entry.Time ?? TimeProvider.System.GetUtcNow()).UtcDateTime,
            size = entry.SizeBytes,
            key = name.Length == 0 ? "/" : name,
            etag = entry.ETag ?? "",
            url,
            versionOrdinal = 1,
            storageClass = entry.StorageClass,
        };
        run.Report(fields, string.Create(
            CultureInfo.InvariantCulture,
            $"[{fields.lastModified:yyyy-MM-dd HH:mm:ss} UTC] {fields.size,6}B {fields.key}"));
    }

    private static async Task RemoveAsync(Invocation run)
    {
        DateTimeOffset? before = FindAgeLimit(run);
        foreach (Target target in run.Arguments.Select(run.Bucket))
        {
            if (run.Has("recursive") ? !run.Has("force") : target.Key.Length == 0)
            {
                throw new CommandException($"Removing the content of `{target}` needs --recursive and --force.");
            }

            if (!run.Has("recursive"))
            {
                // S3 reports success for a missing key, and a misspelt name must not pass.
                if (!run.Has("force"))
                {
                    await RequireAsync(target);
                }

                await RemoveAsync(run, target);
                continue;
            }

            await foreach (ListedEntry entry in ListBelowAsync(target).Where(e => before is null || e.Time < before))
            {
                await RemoveAsync(run, target with { Key = entry.Name });
            }
        }
    }

    /// <summary>An empty or misspelt age is an error, because it must not select every object.</summary>
    private static DateTimeOffset? FindAgeLimit(Invocation run) => run.Value("older-than") is not { } text ? null
        : run.Has("recursive") && Durations.Parse(text, "wdhms") is { } age ? TimeProvider.System.GetUtcNow() - age
        : throw new CommandException("--older-than needs --recursive, and an age like 7d10h.");

    /// <summary>Returns the id of the object's version, if it has one.</summary>
    public static async Task<string?> RequireAsync(Target target, string? version = null)
    {
        try
        {
            using HttpResponseMessage response = await target.S3.OpenAsync(
                target.OfObject(HttpMethod.Head) with { Query = [("versionId", version)] }, default);
            return HeaderOf(response, "x-amz-version-id");
        }
        catch (S3ClientException refusal) when (refusal.Code == "NotFound")
        {
            throw new CommandException($"The object `{target}` does not exist.");
        }
    }

    private static async Task RemoveAsync(Invocation run, Target target)
    {
        using HttpResponseMessage response = await target.S3.OpenAsync(target.OfObject(HttpMethod.Delete), default);
        var fields = new JsonObject
        {
            ["key"] = $"{target}",
            ["deleteMarker"] = HeaderOf(response, "x-amz-delete-marker") == "true",
            ["versionID"] = HeaderOf(response, "x-amz-version-id") ?? "",
            ["modTime"] = null,
            ["dryRun"] = false,
        };
        run.Report(fields, $"Removed `{target}`.");
    }
}
