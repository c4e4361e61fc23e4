using Ambry.S3.Client;
using Microsoft.AspNetCore.StaticFiles;

namespace Ambry.Mc;

/// <summary>
/// Copies files and objects. With --recursive, a source that ends in a slash stands for its content, and any other
/// for the folder with its name.
/// </summary>
internal static class CopyVerb
{
    public static readonly Verb[] All =
        [new("cp", "SOURCE... TARGET", RunAsync) { Flags = "recursive|r" }, new("pipe", "TARGET", PipeAsync)];

    private static readonly FileExtensionContentTypeProvider Types = new();

    private static async Task RunAsync(Invocation run)
    {
        (List<string> sources, string target) = (run.Arguments[..^1], run.Arguments[^1]);
        Target? remote = run.FindTarget(target);
        if (remote is null && (!run.IsLocal(target) || sources.Any(source => run.FindTarget(source) is null)))
        {
            throw new CommandException($"There is no alias '{target.Split('/')[0]}'. Add it with 'mc alias set'.");
        }

        bool isFolder = sources.Count > 1 || target.EndsWith('/')
            || (remote is null ? Directory.Exists(target) : run.Bucket(target).Key.Length == 0);
        var tally = new CopyTally(run, isMirror: false);
        foreach (string source in sources)
        {
            await foreach ((string from, string? below) in ExpandAsync(run, source))
            {
                string? name = below ?? (isFolder ? Path.GetFileName(from) : null);
                if (remote is null && name is not null && name.Split('/').Contains(".."))
                {
                    throw new CommandException($"`{from}` would be written outside `{target}`.");
                }

                string to = name is null ? target : $"{target.TrimEnd('/')}/{name}";
                tally.Add(from, to, await CopyAsync(run, from, to, isUpload: remote is not null));
            }
        }

        tally.Finish();
    }

    private static async Task PipeAsync(Invocation run)
    {
        if (run.Bucket(run.Arguments[0]) is not { Key: not ("" or [.., '/']) } target)
        {
            throw new CommandException($"'{run.Arguments[0]}' names no object.");
        }

        await UploadAsync(target, run.Output.Terminal.Content, length: 0, [TypeOf(target.Key)]);
        run.Report(new { target = $"{target}" }, $"-> `{target}`");
    }

    private static (string, string) TypeOf(string name) =>
        ("content-type", Types.TryGetContentType(name, out string? known) ? known : "application/octet-stream");

    /// <summary>Each file or object of a source, with its name below the target; null for the source itself.</summary>
    private static async IAsyncEnumerable<(string From, string? Below)> ExpandAsync(Invocation run, string source)
    {
        Target? remote = run.FindTarget(source);
        string top = Path.GetFileName(source) is { Length: > 0 } last and not ("." or "..") ? $"{last}/" : "";
        if (remote is not null && run.Has("recursive"))
        {
            await foreach (ListedEntry entry in ObjectVerbs.ListBelowAsync(run.Bucket(source)))
            {
                int start = ObjectVerbs.FolderOf(remote).Length;
                string? below = entry.Name == remote.Key ? null : top + entry.Name[start..];
                if (!entry.Name.EndsWith('/'))
                {
                    yield return ($"{remote.Alias}/{remote.Bucket}/{entry.Name}", below);
                }
            }
        }
        else if (remote is null ? !Directory.Exists(source) : remote.Key is not ("" or [.., '/']))
        {
            yield return (source, null);
        }
        else if (!run.Has("recursive"))
        {
            throw new CommandException($"`{source}` is a folder; copying it needs --recursive.");
        }
        else
        {
            foreach (string file in Directory.EnumerateFiles(source, "*", SearchOption.AllDirectories))
            {
                yield return (Path.GetFullPath(file), top + Path.GetRelativePath(source, file));
            }
        }
    }

    /// <summary>Returns the size; 0 if the source does not have one.</summary>
    public static async Task<long> CopyAsync(Invocation run, string from, string to, bool isUpload)
    {
        if (run.FindTarget(from) is not { } source)
        {
            await using FileStream file = File.OpenRead(from);
            await UploadAsync(run.Bucket(to), file, file.CanSeek ? file.Length : 0, [TypeOf(from)]);
            return file.CanSeek ? file.Length : 0;
        }

        using HttpResponseMessage response = await source.S3.OpenAsync(source.OfObject(HttpMethod.Get), default);
        await using Stream content = await response.Content.ReadAsStreamAsync();
        long size = response.Content.Headers.ContentLength ?? 0;
        if (!isUpload)
        {
            await DownloadAsync(content, Path.GetFullPath(to));
            return size;
        }

        (string, string)[] headers =
        [
            .. response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated)
                .Select(header => (Name: header.Key.ToLowerInvariant(), Value: header.Value.ToString()))
                .Where(header => IsCopied(header.Name)),
        ];
        await UploadAsync(run.Bucket(to), content, size, headers);
        return size;
    }

    private static bool IsCopied(string header) => header.StartsWith("x-amz-meta-", StringComparison.Ordinal)
        || header is "content-type" or "content-encoding" or "content-disposition" or "content-language"
            or "cache-control";

    private static Task UploadAsync(Target target, Stream content, long length, (string, string)[] headers) =>
        target.S3.UploadAsync(target.OfObject(HttpMethod.Put) with { Headers = headers }, content, length, default);

    /// <summary>A download that breaks off leaves the present file as it is. Devices and links stay too.</summary>
    private static async Task DownloadAsync(Stream content, string path)
    {
        if (path.StartsWith("/dev/", StringComparison.Ordinal) || new FileInfo(path).LinkTarget is not null)
        {
            await using var target = new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.ReadWrite);
            await content.CopyToAsync(target);
            return;
        }

        string draft = Path.Combine(Path.GetDirectoryName(path)!, $".mc-{Guid.NewGuid():N}");
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        try
        {
            await using (FileStream file = File.Create(draft))
            {
                if (!OperatingSystem.IsWindows() && File.Exists(path))
                {
                    File.SetUnixFileMode(draft, File.GetUnixFileMode(path));
                }

                await content.CopyToAsync(file);
            }

            File.Move(draft, path, overwrite: true);
        }
        finally
        {
            File.Delete(draft);
        }
    }
}
