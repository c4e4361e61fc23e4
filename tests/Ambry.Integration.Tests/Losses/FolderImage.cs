namespace Ambry.Integration.Tests.Losses;

/// <summary>A copy of a folder in memory. It skips blocks of zeros, which make up most of a store. Immutable.</summary>
internal sealed class FolderImage
{
    private const int BlockBytes = 64 * 1024;

    private readonly string _root;

    // Null for a folder.
    private readonly SortedDictionary<string, FileImage?> _entries = new(StringComparer.Ordinal);

    public FolderImage(string root)
    {
        _root = root;
        foreach (string path in Directory.EnumerateFileSystemEntries(root, "*", SearchOption.AllDirectories))
        {
            _entries[Path.GetRelativePath(root, path).Replace('\\', '/')] = File.Exists(path) ? Read(path) : null;
        }
    }

    /// <summary>Every file and folder, relative to the root.</summary>
    public IEnumerable<string> Paths => _entries.Keys;

    public bool Has(string path) => _entries.ContainsKey(path);

    public bool IsEmpty(string path) => _entries[path] is { } file ? file.Length == 0 : Below(path).Count() == 1;

    public bool IsSameAt(string path, FolderImage other) => Below(path).SequenceEqual(other.Below(path))
        && Below(path).All(name => _entries[name]?.IsSameAs(other._entries[name]!) ?? true);

    public void Remove(string path)
    {
        string full = Path.Combine(_root, path);
        if (Directory.Exists(full))
        {
            Directory.Delete(full, recursive: true);
        }

        File.Delete(full);
    }

    public void Empty(string path)
    {
        Remove(path);
        Write(path, _entries[path] is null ? null : new FileImage(0, []));
    }

    /// <summary>Replaces a file or folder with its state in this image.</summary>
    public void PutBack(string path)
    {
        Remove(path);
        foreach (string name in Below(path))
        {
            Write(name, _entries[name]);
        }
    }

    private static FileImage Read(string path)
    {
        using var file = File.OpenHandle(path);
        List<(long, byte[])> blocks = [];
        byte[] buffer = new byte[BlockBytes];
        long offset = 0;
        for (int count; (count = RandomAccess.Read(file, buffer, offset)) > 0; offset += count)
        {
            if (buffer.AsSpan(0, count).ContainsAnyExcept((byte)0))
            {
                blocks.Add((offset, buffer[..count]));
            }
        }

        return new FileImage(offset, blocks);
    }

    private IEnumerable<string> Below(string path) =>
        Paths.Where(name => name == path || name.StartsWith(path + "/", StringComparison.Ordinal));

    private void Write(string path, FileImage? image)
    {
        string full = Path.Combine(_root, path);
        if (image is null)
        {
            Directory.CreateDirectory(full);
            return;
        }

        using var file = File.OpenHandle(full, FileMode.Create, FileAccess.Write);
        RandomAccess.SetLength(file, image.Length);
        image.Blocks.ForEach(block => RandomAccess.Write(file, block.Bytes, block.Offset));
    }

    private sealed record FileImage(long Length, List<(long Offset, byte[] Bytes)> Blocks)
    {
        public bool IsSameAs(FileImage other) => Length == other.Length && Blocks.Count == other.Blocks.Count
            && Blocks.Zip(other.Blocks).All(
                pair => pair.First.Offset == pair.Second.Offset && pair.First.Bytes.SequenceEqual(pair.Second.Bytes));
    }
}
