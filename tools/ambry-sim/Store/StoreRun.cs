using System.Globalization;
using Ambry.Testing.Simulation;

namespace Ambry.Simulator.Store;

/// <summary>What all parts of one seed's run share: its loop, its trace and its counts.</summary>
/// <param name="write">Receives the trace; null for none.</param>
internal sealed class StoreRun(PoolLoop loop, Action<string>? write)
{
    private readonly DateTimeOffset _began = loop.Time.GetUtcNow();
    private ulong _hash;

    public PoolLoop Loop => loop;

    public bool IsTraced => write is not null;

    /// <summary>Equal for two runs with the same events at the same times.</summary>
    public ulong Hash => _hash ^ loop.Hash;

    /// <summary>How often each step and each check was made.</summary>
    public SortedDictionary<string, int> Counts { get; } = new(StringComparer.Ordinal);

    /// <summary>All processes so far. One that has ended stays, so that none of its finalizers runs.</summary>
    public List<SimProcess> Processes { get; } = [];

    /// <summary>The time that has passed in all worlds, without the leaps.</summary>
    public TimeSpan Simulated { get; set; }

    public static void Demand(bool holds, string fault)
    {
        if (!holds)
        {
            throw new SimulationFault(fault);
        }
    }

    public void Fail(string fault) => loop.Fail(new SimulationFault(fault));

    public void Mix(int value) => _hash = (_hash * 1099511628211) + (uint)value;

    /// <summary>Records an event whose text the seed decides.</summary>
    public void Note(string line)
    {
        foreach (char letter in line)
        {
            Mix(letter);
        }

        Write(line);
    }

    public void Count(string name, string? detail = null)
    {
        Counts[name] = Counts.GetValueOrDefault(name) + 1;
        Note($"== {name} {detail}");
    }

    public void Write(string line) => write?.Invoke(string.Create(
        CultureInfo.InvariantCulture, $"{(loop.Time.GetUtcNow() - _began).TotalSeconds,10:F4} {line}"));
}
