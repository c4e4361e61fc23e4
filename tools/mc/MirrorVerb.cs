using System.IO.Enumeration;
using Ambry.S3.Client;

namespace Ambry.Mc;

/// <summary>
/// Makes a folder, a bucket or a prefix equal to another. Both are listed whole before anything changes, so a fault of
/// a listing removes nothing. A file differs if it has another size, or if the source's is newer.
/// </summary>
internal static class MirrorVerb
{
    public static readonly Verb[] All =
        [new("mirror", "SOURCE TARGET", RunAsync) { Flags = "overwrite|force remove dry-run|fake exclude=" }];

    private static readonly EnumerationOptions Everything =
        new() { RecurseSubdirectories = true, IgnoreInaccessible = false, AttributesToSkip = 0 };

    private static async Task RunAsync(Invocation run)
    {
        (string source, string target) = (FolderOf(run, run.Arguments[0]), FolderOf(run, run.Arguments[1]));
        (Target? from, Target? to) = (run.FindTarget(source), run.FindTarget(target));
        if (from is null && to is null)
        {
            throw new CommandException("One side must be an alias. Add it with 'mc alias set'.");
        }

        if (run.Has("remove") && (to is { Bucket: "" }
            || (to is not null && from?.Url.StartsWith(to.Url, StringComparison.Ordinal) == true)))
        {
            throw new CommandException("With --remove, the target must name a bucket, and not contain the source.");
        }

        List<ListedEntry> wanted = await ListAsync(run, source).ToListAsync();
        if (wanted.Count == 0 && from is { Key.Length: > 0 })
        {
            throw new CommandException($"The source `{from}` does not exist.");
        }

        var present = to is null && !Directory.Exists(target)
            ? []
            : await ListAsync(run, target).ToDictionaryAsync(entry => entry.Name);
        if (to is { Bucket: "" })
        {
            await CreateBucketsAsync(run, to, wanted.Where(entry => !IsExcluded(run, entry.Name)), present);
        }

        var tally = new CopyTally(run, isMirror: true);
        foreach (ListedEntry entry in wanted.Where(entry => IsMirrored(run, entry.Name)))
        {
            string name = to is null ? LocalNameOf(entry.Name) : entry.Name;
            present.Remove(name, out ListedEntry? old);
            if (NeedsCopy(run, entry, old))
            {
                if (!run.Has("dry-run"))
                {
                    await CopyVerb.CopyAsync(run, source + entry.Name, target + name, isUpload: to is not null);
                }

                tally.Add(source + entry.Name, target + name, entry.SizeBytes);
            }
        }

        foreach (string name in present.Keys.Where(name => run.Has("remove") && IsMirrored(run, name)))
        {
            if (!run.Has("dry-run"))
            {
                await RemoveAsync(run, target + name);
            }

            tally.Add("", target + name, 0);
        }

        tally.Finish();
    }

    /// <summary>An unset variable in a script must not stand for the root or the working folder.</summary>
    private static string FolderOf(Invocation run, string text) =>
        text == "" ? throw new CommandException("The source and the target cannot be empty.")
        : run.IsLocal(text) ? Path.GetFullPath(text).TrimEnd('/') + "/"
        : $"{run.Server(text)}/";

    private static bool IsExcluded(Invocation run, string name) => run.Values("exclude")
        .Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false));

    private static bool IsMirrored(Invocation run, string name) =>
        name is not ("" or [.., '/']) && !IsExcluded(run, name);

    private static string LocalNameOf(string key) => key.Split('/') is var parts && parts.Contains("..")
        ? throw new CommandException($"`{key}` would be written outside the target.")
        : string.Join('/', parts.Where(part => part is not ("" or ".")));

    /// <summary>MinIO's client reports a file that it may not overwrite, and still exits with 0.</summary>
    private static bool NeedsCopy(Invocation run, ListedEntry entry, ListedEntry? old)
    {
        bool differs = old is null || old.SizeBytes != entry.SizeBytes || entry.Time > old.Time;
        if (differs && old is not null && !run.Has("overwrite"))
        {
            run.Output.Fail(
                new CommandException($"Overwrite not allowed for `{entry.Name}`. Use `--overwrite`."), isFatal: false);
            return false;
        }

        return differs;
    }

    private static async Task CreateBucketsAsync(
        Invocation run, Target server, IEnumerable<ListedEntry> wanted, Dictionary<string, ListedEntry> present)
    {
        HashSet<string> buckets =
        [
            .. wanted.Where(entry => entry.Name != "").Select(entry => entry.Name.Split('/') is [var top, _, ..]
                ? top
                : throw new CommandException($"`{entry.Name}` is in no folder that could become its bucket.")),
        ];
        foreach (string bucket in buckets.Where(name => !present.ContainsKey($"{name}/") && !run.Has("dry-run")))
        {
            await server.S3.SendAsync(new ClientRequest(HttpMethod.Put, bucket), default);
        }
    }

    private static async Task RemoveAsync(Invocation run, string path)
    {
        if (run.FindTarget(path) is { } target)
        {
            await target.S3.SendAsync(target.OfObject(HttpMethod.Delete), default);
        }
        else
        {
            File.Delete(path);
        }
    }

    /// <summary>The names are relative to the folder. Those of buckets and folders end in a slash.</summary>
    private static IAsyncEnumerable<ListedEntry> ListAsync(Invocation run, string folder) =>
        run.FindTarget(folder) switch
        {
            null => ListLocal(folder).ToAsyncEnumerable(),
            { Bucket: "" } server => ListServerAsync(server.S3),
            var bucket => ObjectVerbs.ListBelowAsync(bucket)
                .Select(entry => entry with { Name = entry.Name[bucket.Key.Length..] }),
        };

    private static async IAsyncEnumerable<ListedEntry> ListServerAsync(S3Client s3)
    {
        foreach (ListedEntry bucket in await s3.ListBucketsAsync(default))
        {
            yield return bucket with { Name = $"{bucket.Name}/" };
            await foreach (ListedEntry entry in s3.ListObjectsAsync(bucket.Name, "", delimiter: null, default))
            {
                yield return entry with { Name = $"{bucket.Name}/{entry.Name}" };
            }
        }
    }

    /// <summary>Follows links to files, but not to folders: --remove must stay inside its target.</summary>
    private static IEnumerable<ListedEntry> ListLocal(string folder) =>
        from found in new FileSystemEnumerable<FileSystemInfo>(folder, (ref one) => one.ToFileSystemInfo(), Everything)
        {
            ShouldRecursePredicate = (ref one) => !one.Attributes.HasFlag(FileAttributes.ReparsePoint),
        }
        let real = found.ResolveLinkTarget(returnFinalTarget: true) ?? found
        where real.Exists
        let name = Path.GetRelativePath(folder, found.FullName) + (found is DirectoryInfo ? "/" : "")
        select new ListedEntry(name, (real as FileInfo)?.Length ?? 0, real.LastWriteTimeUtc);
}
