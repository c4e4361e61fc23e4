namespace Ambry.Host;

/// <summary>When a <see cref="BackgroundLoop"/> pauses after a run that did not fail, and for how long.</summary>
internal readonly record struct LoopInterval
{
    private LoopInterval(TimeSpan pause, bool pausesAfterWork)
    {
        Pause = pause;
        PausesAfterWork = pausesAfterWork;
    }

    public TimeSpan Pause { get; }

    public bool PausesAfterWork { get; }

    /// <summary>Continues immediately while there is work. For queues, which each run shortens.</summary>
    public static LoopInterval WhenIdle(TimeSpan pause) => new(pause, pausesAfterWork: false);

    /// <summary>Pauses after every run. For periodic work that traffic keeps generating.</summary>
    public static LoopInterval AfterEveryRun(TimeSpan pause) => new(pause, pausesAfterWork: true);
}
