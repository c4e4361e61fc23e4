namespace Ambry.Faults.Load;

/// <summary>
/// The maximum client latency per fault, including retries. A request counts toward the fault whose window covers most
/// of it; a window lasts until the next fault. Thread safe.
/// </summary>
internal sealed class WaitMeter(TimeProvider time)
{
    /// <summary>Enough windows to cover any request, which spans only a few faults.</summary>
    private const int WindowsKept = 32;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Waits> _longest = [];
    private readonly List<(long Start, string Name)> _windows = [(time.GetTimestamp(), "none")];
    private long _lastAnswer = time.GetTimestamp();

    /// <summary>The time since the last response.</summary>
    public TimeSpan Silence => time.GetElapsedTime(Interlocked.Read(ref _lastAnswer));

    /// <summary>By fault name, in order of first occurrence.</summary>
    public IReadOnlyList<(string Name, Waits Longest)> Result
    {
        get
        {
            lock (_gate)
            {
                return [.. _longest.Select(pair => (pair.Key, pair.Value))];
            }
        }
    }

    /// <summary>Starts the window of a fault.</summary>
    public void Begin(string fault)
    {
        lock (_gate)
        {
            _windows.Add((time.GetTimestamp(), fault));
            if (_windows.Count > WindowsKept)
            {
                _windows.RemoveAt(0);
            }
        }
    }

    /// <summary>Records a request that has just completed.</summary>
    /// <param name="start">The timestamp of its first attempt.</param>
    public void Note(bool isWrite, long start)
    {
        long end = time.GetTimestamp();
        Interlocked.Exchange(ref _lastAnswer, end);
        TimeSpan took = time.GetElapsedTime(start, end);
        lock (_gate)
        {
            string fault = FindFault(start, end);
            Waits before = _longest.GetValueOrDefault(fault);
            _longest[fault] = isWrite
                ? before with { Writes = before.Writes + 1, Write = Max(before.Write, took) }
                : before with { Reads = before.Reads + 1, Read = Max(before.Read, took) };
        }
    }

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private string FindFault(long start, long end)
    {
        string fault = _windows[^1].Name;
        long most = 0;
        long windowEnd = end;
        for (int i = _windows.Count - 1; i >= 0 && windowEnd > start; i--)
        {
            long share = windowEnd - Math.Max(start, _windows[i].Start);
            if (share > most)
            {
                (most, fault) = (share, _windows[i].Name);
            }

            windowEnd = _windows[i].Start;
        }

        return fault;
    }
}

/// <summary>The request counts and maximum latencies.</summary>
internal readonly record struct Waits(long Reads, TimeSpan Read, long Writes, TimeSpan Write);
