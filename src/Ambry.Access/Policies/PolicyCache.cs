namespace Ambry.Access.Policies;

/// <summary>
/// Bounds the compiled statements of all policies, which take up to a hundred times the size of their text. A policy
/// that loses its statements compiles them again. One that was used since the last sweep gets a second chance, so a
/// hit takes no lock. Thread safe: <c>_gate</c> guards the queue.
/// </summary>
public sealed class PolicyCache(long bytesMax)
{
    private readonly Lock _gate = new();
    private readonly Queue<Entry> _filled = new();
    private long _compilations;

    /// <summary>All policies of a process share it, as they share the heap.</summary>
    public static PolicyCache Shared { get; } = new(64 * 1024 * 1024);

    public long BytesMax { get; set; } = bytesMax;

    public long SizeBytes { get; private set; }

    /// <summary>How often evicted statements were compiled again.</summary>
    public long Compilations => Interlocked.Read(ref _compilations);

    internal Entry Add(string text, CompiledPolicy compiled, Func<Statement[]> compile)
    {
        var entry = new Entry(this, text.Length, compiled.Measure() + HeapSize.Of(text), compile);
        Fill(entry, compiled);
        return entry;
    }

    private CompiledPolicy Fill(Entry entry, CompiledPolicy compiled)
    {
        lock (_gate)
        {
            if (entry.Compiled is { } present)
            {
                return present;
            }

            for (var chances = _filled.Count; SizeBytes + entry.Bytes > BytesMax && _filled.Count > 0; chances--)
            {
                var oldest = _filled.Dequeue();
                if (oldest.IsUsed && chances > 0)
                {
                    oldest.IsUsed = false;
                    _filled.Enqueue(oldest);
                }
                else
                {
                    (oldest.Compiled, SizeBytes) = (null, SizeBytes - oldest.Bytes);
                }
            }

            _filled.Enqueue(entry);
            SizeBytes += entry.Bytes;
            return entry.Compiled = compiled;
        }
    }

    internal sealed class Entry(PolicyCache cache, int textLength, long bytes, Func<Statement[]> compile)
    {
        public long Bytes => bytes;

        public CompiledPolicy? Compiled { get; set; }

        public bool IsUsed { get; set; }

        public CompiledPolicy Read(MatchBudget? budget)
        {
            if (Compiled is not { } present)
            {
                budget?.NoteCompiled(textLength);
                Interlocked.Increment(ref cache._compilations);
                return cache.Fill(this, new CompiledPolicy(compile()));
            }

            // A write on every hit would pass the cache line from core to core.
            if (!IsUsed)
            {
                IsUsed = true;
            }

            return present;
        }
    }
}
