using System.Text;
using System.Text.RegularExpressions;

namespace Ambry.WebConsole.Endpoints;

/// <summary>
/// Turns keys into the paths of one archive. No path leaves the folder that it is extracted into, and no two collide,
/// also on file systems that ignore case. Not thread safe.
/// </summary>
internal sealed partial class ArchiveNames
{
    /// <summary>File systems take 255 bytes; the rest is room for a number.</summary>
    private const int NameBytesMax = 240;

    /// <summary>Deeper segments join the file's name, which bounds the folders that are remembered.</summary>
    private const int DepthMax = 32;

    private const int ExtensionLengthMax = 10;

    // By the parent's number and the name: the folders of the keys, and the last number tried for each name.
    private readonly Dictionary<(int Parent, string Segment), (int Number, string Name)> _folders = [];
    private readonly Dictionary<(int Parent, string Name), int> _taken = [];

    /// <summary>Returns a file name that means the same on every system.</summary>
    public static string Clean(string segment)
    {
        string name = Unsafe().Replace(segment, "_");
        if (Encoding.UTF8.GetByteCount(name) > NameBytesMax)
        {
            string extension = ExtensionOf(name);
            int room = NameBytesMax - Encoding.UTF8.GetByteCount(extension);
            name = string.Concat(name.EnumerateRunes().TakeWhile(one => (room -= one.Utf8SequenceLength) >= 0))
                + extension;
        }

        if (Device().IsMatch(name))
        {
            name = "_" + name;
        }

        return name is "" or [.., '.' or ' '] ? name + "_" : name;
    }

    /// <param name="isFolder">Whether a key that ends with a slash stands for an empty folder.</param>
    public string Add(string key, bool isFolder = false)
    {
        string[] segments = key.Split('/', DepthMax);
        var (path, parent) = (new StringBuilder(), 0);
        foreach (string segment in segments[..^1])
        {
            if (!_folders.TryGetValue((parent, segment), out (int Number, string Name) folder))
            {
                _folders[(parent, segment)] = folder = (_folders.Count + 1, Take(parent, segment));
            }

            path.Append(folder.Name).Append('/');
            parent = folder.Number;
        }

        return path.Append(isFolder && segments is [_, .., ""] ? "" : Take(parent, segments[^1])).ToString();
    }

    private static string ExtensionOf(string name) =>
        Path.GetExtension(name) is { Length: <= ExtensionLengthMax } extension ? extension : "";

    /// <summary>Separators, control characters, the characters that Windows forbids, and direction overrides.</summary>
    [GeneratedRegex("""[/\\:*?"<>|\p{Cc}\u202A-\u202E\u2066-\u2069]""")]
    private static partial Regex Unsafe();

    [GeneratedRegex(@"^(con|prn|aux|nul|com[0-9]|lpt[0-9])(\.|$)", RegexOptions.IgnoreCase)]
    private static partial Regex Device();

    private string Take(int parent, string segment)
    {
        string wanted = Clean(segment);
        (string name, string extension) = (wanted, ExtensionOf(wanted));
        while (!_taken.TryAdd((parent, name.ToUpperInvariant()), 1))
        {
            name = $"{wanted[..^extension.Length]} ({++_taken[(parent, wanted.ToUpperInvariant())]}){extension}";
        }

        return name;
    }
}
