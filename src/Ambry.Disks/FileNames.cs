namespace Ambry.Disks;

/// <summary>Open files by the name they were opened under. Not thread safe.</summary>
internal sealed class FileNames
{
    // A list nearly always has one handle, since few callers open a file twice.
    private readonly Dictionary<string, List<FileHandle>> _files = [];

    public void Add(FileHandle file)
    {
        if (!_files.TryGetValue(file.Path, out List<FileHandle>? same))
        {
            same = new List<FileHandle>(1);
            _files.Add(file.Path, same);
        }

        same.Add(file);
    }

    public void Remove(FileHandle file)
    {
        if (_files.TryGetValue(file.Path, out List<FileHandle>? same) && same.Remove(file) && same.Count == 0)
        {
            _files.Remove(file.Path);
        }
    }

    public FileHandle[] Of(string path) => _files.TryGetValue(path, out List<FileHandle>? same) ? [.. same] : [];
}
