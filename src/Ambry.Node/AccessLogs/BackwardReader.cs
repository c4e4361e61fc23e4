using Ambry.Disks;

namespace Ambry.Node.AccessLogs;

/// <summary>
/// Reads the lines of one category from the newest to the oldest, beginning before an offset in a file. It skips
/// damaged lines, and files that are deleted meanwhile. Not thread safe.
/// </summary>
internal sealed class BackwardReader(IDisk disk, LogFiles files, long number, long offset)
{
    private readonly byte[] _window = new byte[4 * LineBuffer.BlockBytes];
    private long _number = number;
    private long _windowOffset = offset;
    private int _unreadBytes;

    /// <summary>Empty at the end. Valid until the next move.</summary>
    public ReadOnlyMemory<byte> Line { get; private set; }

    public DateTimeOffset Time { get; private set; }

    /// <summary>A reader that begins at this file and offset returns the current line first.</summary>
    public string Position => $"{_number}.{_windowOffset + _unreadBytes + Line.Length}";

    public async ValueTask MoveAsync(CancellationToken token)
    {
        Line = default;
        while (_number > 0)
        {
            int start = _window.AsSpan(0, Math.Max(0, _unreadBytes - 1)).LastIndexOf((byte)'\n') + 1;
            if (_unreadBytes == 0 || (start == 0 && _windowOffset > 0 && _unreadBytes < _window.Length))
            {
                await FillAsync(token);
                continue;
            }

            ReadOnlyMemory<byte> line = _window.AsMemory(start.._unreadBytes);
            _unreadBytes = start;
            if (AccessLines.TryReadTime(line.Span, out DateTimeOffset time))
            {
                (Line, Time) = (line, time);
                return;
            }
        }
    }

    private async ValueTask FillAsync(CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        long end = _windowOffset + _unreadBytes;
        (_windowOffset, _unreadBytes) = (0, 0);
        if (end == 0)
        {
            _number = files.List().LastOrDefault(older => older < _number);
            _windowOffset = _number == 0 ? 0 : long.MaxValue;
            return;
        }

        try
        {
            using IDiskFile file = disk.Open(files.PathOf(_number), create: false);
            end = Math.Min(end, file.LengthBytes);
            _windowOffset = Math.Max(0, end - _window.Length);
            _unreadBytes = await file.ReadAsync(_windowOffset, _window.AsMemory(0, (int)(end - _windowOffset)), token);
        }
        catch (IOException) when (!disk.FileExists(files.PathOf(_number)))
        {
            // Rotation has deleted the file.
            _windowOffset = 0;
        }
    }
}
