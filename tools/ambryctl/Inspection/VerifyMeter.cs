using Ambry.Store.Inspection;

namespace Ambry.Control;

/// <summary>Shows verification progress in one line, on a terminal only. Dispose clears the line.</summary>
internal sealed class VerifyMeter(ControlStreams io, string name) : IProgress<VerifyProgress>, IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private readonly long _start = io.Time.GetTimestamp();
    private TimeSpan _shownAt;
    private bool _isShown;

    public void Report(VerifyProgress value)
    {
        TimeSpan now = io.Time.GetElapsedTime(_start);
        if (!io.ErrorIsTerminal || now - _shownAt < Pause)
        {
            return;
        }

        _shownAt = now;
        long percent = value.BytesTotal == 0 ? 0 : Math.Min(100, value.BytesRead * 100 / value.BytesTotal);
        io.Show(
            $"verifying {name}: {percent} %, {Formats.Bytes(value.BytesRead)} of {Formats.Bytes(value.BytesTotal)}");
        _isShown = true;
    }

    public void Dispose()
    {
        if (_isShown)
        {
            io.Show("");
            _isShown = false;
        }
    }
}
