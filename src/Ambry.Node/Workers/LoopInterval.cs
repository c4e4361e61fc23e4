using Ambry.Protocol;

namespace Ambry.Node.Workers;

/// <summary>When a <see cref="BackgroundLoop"/> pauses after a run that did not fail, and for how long.</summary>
internal readonly record struct LoopInterval
{
    private readonly long _continuesFrom;

    private LoopInterval(TimeSpan pause, long continuesFrom)
    {
        Pause = pause;
        _continuesFrom = continuesFrom;
    }

    public TimeSpan Pause { get; }

    /// <summary>How long the loop waits for work in an idle process; null if it keeps its pause.</summary>
    public TimeSpan? IdleWait { get; private init; }

    /// <summary>Continues immediately while there is work. For queues, which each run shortens.</summary>
    public static LoopInterval WhenIdle(TimeSpan pause) => WhenFewerThan(1, pause);

    /// <summary>Continues immediately while a run does at least this much. For work that is cheaper in bulk.</summary>
    public static LoopInterval WhenFewerThan(int items, TimeSpan pause) => new(pause, items);

    /// <summary>Pauses after every run. For periodic work that traffic keeps generating.</summary>
    public static LoopInterval AfterEveryRun(TimeSpan pause) => new(pause, long.MaxValue);

    /// <summary>For a worker whose work always follows a <see cref="ProcessActivity.Note"/>.</summary>
    public LoopInterval OrUntilWork() => this with { IdleWait = ProcessActivity.WaitMax };

    /// <summary>The same for a worker that must also look for work at every tick.</summary>
    public LoopInterval OrEveryTick() => this with { IdleWait = ProcessActivity.Tick };

    public bool PausesAfter(int done) => done < _continuesFrom;
}
