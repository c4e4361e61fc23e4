using System.Globalization;
using Ambry.Testing.Simulation;

namespace Ambry.Simulator;

/// <summary>Runs a range of seeds and reports progress. Used once; its threads write under one lock.</summary>
internal sealed class SimulatorRun(
    Scenario scenario, SeedRange range, int jobs, TextWriter output, TimeProvider time)
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly long _began = time.GetTimestamp();
    private long _reported = time.GetTimestamp();
    private int _ended;

    /// <summary>No seed begins after this time; null for no limit.</summary>
    public TimeSpan? Limit { get; init; }

    /// <inheritdoc cref="SeedRun{T}.KeepsGoing"/>
    public bool KeepsGoing { get; init; }

    /// <inheritdoc cref="SeedRun{T}.Includes"/>
    public Func<int, bool> Includes { get; init; } = _ => true;

    /// <summary>Returns 0 when every seed passed, else 1.</summary>
    public int Run()
    {
        var run = new SeedRun<string>(scenario.Run)
        {
            Ended = OnEnded,
            Failed = OnFailed,
            KeepsGoing = KeepsGoing,
            Includes = Includes,
            IsOver = () => time.GetElapsedTime(_began) >= Limit,
        };
        run.Run(range.From, range.To, jobs);
        if (range.Count == 1 && run.Results is [var only])
        {
            output.WriteLine(only.Result);
        }

        if (run.Results.Count > 1 && scenario.Workers is { } workers)
        {
            output.WriteLine(workers.Summarize());
        }

        output.WriteLine(Line($"{run.Results.Count} seeds passed in {Elapsed():F1} s."));
        return run.Faults.Count == 0 ? 0 : 1;
    }

    private void OnFailed(int seed, Exception fault)
    {
        lock (_gate)
        {
            output.WriteLine(fault.Message);
            output.WriteLine(Line($"Seed {seed} fails. Again: ambry-sim {scenario.ArgumentsOf(seed)}"));
        }
    }

    private void OnEnded(int seed)
    {
        lock (_gate)
        {
            _ended++;
            if (time.GetElapsedTime(_reported) >= ReportInterval)
            {
                _reported = time.GetTimestamp();
                output.WriteLine(Line($"{_ended} of {range.Count} seeds in {Elapsed():F0} s, the last is {seed}"));
            }
        }
    }

    private double Elapsed() => time.GetElapsedTime(_began).TotalSeconds;

    private static string Line(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
