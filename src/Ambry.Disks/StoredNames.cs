using System.Text;
#pragma warning disable RS0030 // These are not the store's files, and the simulator never reads them.

namespace Ambry.Disks;

/// <summary>
/// Tells a file's name from the other spellings under which a file system finds it: another case or Unicode form, a
/// short name, a dot at the end. A policy judges the spelling, so only the stored one may reach the file. Calls block.
/// Thread safe, under <c>_gate</c>.
/// </summary>
internal sealed class StoredNames
{
    /// <summary>A smaller folder is listed in one call, and is not worth a place in the cache.</summary>
    private const int FolderNamesMin = 64;

    /// <summary>About 10 MB. The folders of one path stay beyond it, so that a walk lists each of them once.</summary>
    private const int CachedNamesMax = 100_000;

    private const int CachedFoldersMin = 4;

    private readonly Lock _gate = new();

    // The least recently used folder is first.
    private readonly OrderedDictionary<string, HashSet<string>> _cache = [];

    /// <param name="name">One under which the file system finds an entry of the folder.</param>
    public bool IsStored(string folder, string name)
    {
        if (!MayBeAlias(folder, name) || FindCached(folder)?.Contains(name) == true)
        {
            return true;
        }

        try
        {
            HashSet<string> names = [.. new DirectoryInfo(folder).EnumerateFileSystemInfos().Select(one => one.Name)];
            Cache(folder, names);
            return names.Contains(name);
        }
        catch (DirectoryNotFoundException)
        {
            return false;
        }
    }

    /// <summary>Each folder has its own rule for case, because it may be a mount or have a flag.</summary>
    private static bool MayBeAlias(string folder, string name)
    {
        string other = name.Any(char.IsAsciiLetterLower) ? name.ToUpperInvariant() : name.ToLowerInvariant();
        return !Ascii.IsValid(name) || name.AsSpan().ContainsAny('~', '\\', ':') || name[^1] is '.' or ' '
            || (other != name && Path.Exists(Path.Join(folder, other)));
    }

    private HashSet<string>? FindCached(string folder)
    {
        lock (_gate)
        {
            return _cache.Remove(folder, out HashSet<string>? names) ? _cache[folder] = names : null;
        }
    }

    private void Cache(string folder, HashSet<string> names)
    {
        if (names.Count < FolderNamesMin)
        {
            return;
        }

        lock (_gate)
        {
            _cache[folder] = names;
            while (_cache.Count > CachedFoldersMin && _cache.Values.Sum(one => one.Count) > CachedNamesMax)
            {
                _cache.RemoveAt(0);
            }
        }
    }
}
