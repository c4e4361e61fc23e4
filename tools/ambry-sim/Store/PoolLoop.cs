using Ambry.Testing.Simulation;

namespace Ambry.Simulator.Store;

/// <summary>
/// Runs a body on a thread pool that has one thread, and moves simulated time whenever that pool is empty. So every
/// task, channel and lock of the product runs unchanged, in an order that repeats. One loop at a time in a process.
/// </summary>
internal sealed class PoolLoop(SimTime first) : IThreadPoolWorkItem
{
    /// <summary>Counting the system's timers takes their locks.</summary>
    private const int MomentsPerTimerCheck = 16;

    private readonly ManualResetEventSlim _ended = new();
    private Task? _body;
    private Exception? _fault;
    private long _moments;

    /// <summary>The clock that moves. Another one stands still, and so does all that waits for it.</summary>
    public SimTime Time { get; set; } = first;

    /// <summary>A hash over the times of all timers that have fired.</summary>
    public ulong Hash { get; private set; }

    /// <summary>Whether the pool is lost to a step that does not end.</summary>
    public bool IsStuck { get; private set; }

    /// <summary>Call it before the process uses the pool.</summary>
    public static void LimitPool()
    {
        if (!ThreadPool.SetMinThreads(1, 1) || !ThreadPool.SetMaxThreads(1, 1) || ThreadPool.ThreadCount > 1)
        {
            throw new InvalidOperationException("The thread pool cannot be limited to one thread.");
        }
    }

    /// <summary>Ends the run with a fault that nobody awaits.</summary>
    public void Fail(Exception fault) => _fault ??= fault;

    /// <summary>Blocks a thread outside the pool until the body has ended and the pool is empty.</summary>
    /// <param name="patience">The real time for which simulated time may stand still.</param>
    /// <exception cref="TimeoutException">The pool is stuck, so the process can run nothing else.</exception>
    public void Run(Func<Task> body, TimeSpan patience)
    {
        ThreadPool.UnsafeQueueUserWorkItem(
            _ =>
            {
                _body = body();
                Execute();
            },
            null);
        for (TimeSpan seen = TimeSpan.MinValue; !_ended.Wait(patience); seen = Time.Elapsed)
        {
            if (seen == Time.Elapsed)
            {
                IsStuck = true;
                throw new TimeoutException($"Time stands still at {seen}: a step blocks, or work goes on without end.");
            }
        }

        if (_fault is not null)
        {
            throw _fault as SimulationFault ?? new SimulationFault(_fault.ToString());
        }

        _body!.GetAwaiter().GetResult();
    }

    public void Execute()
    {
        while (ThreadPool.PendingWorkItemCount == 0)
        {
            if (_body!.IsCompleted || _fault is not null || !TryAdvance())
            {
                _ended.Set();
                return;
            }
        }

        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    private bool TryAdvance()
    {
        if (++_moments % MomentsPerTimerCheck == 0 && Timer.ActiveCount > 0)
        {
            Fail(new SimulationFault("A timer of the system's clock is running."));
            return false;
        }

        try
        {
            if (!Time.TryFireNext())
            {
                throw new SimulationFault("The run waits for something that never comes.");
            }
        }
        catch (Exception fault)
        {
            // A real timer would end the process with it.
            Fail(fault);
            return false;
        }

        Hash = (Hash * 1099511628211) + (ulong)Time.Elapsed.Ticks;
        return true;
    }
}
