using System.Text;

namespace Ambry.Control.Feed;

/// <summary>A file with one cursor. After a crash it has an earlier cursor or the last one. Not thread safe.</summary>
internal sealed class CursorFile(string path)
{
    private string? _stored;

    /// <summary>Returns null if there is no file yet.</summary>
    /// <exception cref="UsageException">The file holds something else, which must not be overwritten.</exception>
    public string? Read() => _stored = !File.Exists(path) ? null
        : File.ReadLines(path).Take(2).ToArray() is [var line] && line.Trim() is { Length: > 0 } cursor ? cursor
        : throw new UsageException($"{path} must hold one line with a cursor.");

    public void Write(string cursor)
    {
        if (cursor == _stored)
        {
            return;
        }

        string draft = $"{path}.new";
        using (var file = new FileStream(draft, FileMode.Create, FileAccess.Write))
        {
            file.Write(Encoding.UTF8.GetBytes($"{cursor}\n"));

            // Otherwise the rename could become durable before the cursor, and leave an empty file.
            file.Flush(flushToDisk: true);
        }

        File.Move(draft, path, overwrite: true);
        _stored = cursor;
    }
}
