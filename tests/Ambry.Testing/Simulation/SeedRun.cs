namespace Ambry.Testing.Simulation;

/// <summary>
/// Runs many seeds on a few threads: each thread takes the next seed, and every run stays on the thread that began it.
/// Ends early after the first fault of any. Thread safe.
/// </summary>
public sealed class SeedRun<T>(Func<int, T> run)
{
    private readonly Lock _gate = new();
    private readonly List<(int Seed, T Result)> _results = [];
    private readonly List<(int Seed, Exception Fault)> _faults = [];
    private int _next;
    private int _last;

    /// <summary>Of the seeds that ended well, in the order of the seeds.</summary>
    public IReadOnlyList<(int Seed, T Result)> Results
    {
        get
        {
            lock (_gate)
            {
                return [.. _results.OrderBy(result => result.Seed)];
            }
        }
    }

    /// <summary>In the order of the seeds.</summary>
    public IReadOnlyList<(int Seed, Exception Fault)> Faults
    {
        get
        {
            lock (_gate)
            {
                return [.. _faults.OrderBy(fault => fault.Seed)];
            }
        }
    }

    /// <summary>The lowest seed that failed; null when none did.</summary>
    public (int Seed, Exception Fault)? Fault => Faults is [var first, ..] ? first : null;

    /// <summary>Whether further seeds begin after a fault.</summary>
    public bool KeepsGoing { get; init; }

    /// <summary>Whether a seed of the range is run.</summary>
    public Func<int, bool> Includes { get; init; } = _ => true;

    /// <summary>Asked before each seed.</summary>
    public Func<bool> IsOver { get; init; } = () => false;

    /// <summary>Told after each seed, by the thread that ran it.</summary>
    public Action<int>? Ended { get; init; }

    /// <summary>Told of each fault at once, by the thread that met it.</summary>
    public Action<int, Exception>? Failed { get; init; }

    /// <summary>Runs the seeds from one to another, both included; returns when all threads are done.</summary>
    public void Run(int from, int to, int jobs)
    {
        (_next, _last) = (from, to);
        Thread[] threads = [.. Enumerable.Range(0, jobs).Select(_ => new Thread(RunSome))];
        foreach (Thread thread in threads)
        {
            thread.IsBackground = true;
            thread.Start();
        }

        foreach (Thread thread in threads)
        {
            thread.Join();
        }
    }

    private void RunSome()
    {
        while (TryTake(out int seed))
        {
            try
            {
                T result = run(seed);
                lock (_gate)
                {
                    _results.Add((seed, result));
                }
            }
            catch (Exception fault)
            {
                lock (_gate)
                {
                    _faults.Add((seed, fault));
                }

                Failed?.Invoke(seed, fault);
            }

            Ended?.Invoke(seed);
        }
    }

    private bool TryTake(out int seed)
    {
        lock (_gate)
        {
            while (_next <= _last && !Includes(_next))
            {
                _next++;
            }

            seed = _next;
            return (KeepsGoing || _faults.Count == 0) && !IsOver() && _next++ <= _last;
        }
    }
}
