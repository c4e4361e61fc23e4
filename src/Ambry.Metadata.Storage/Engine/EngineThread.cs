using Ambry.Disks;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// The only thread that may call LiteDB for a shard. It runs posted jobs in FIFO order, interleaved with background
/// steps, which jobs cannot starve. Any thread may post; callers wait when the queue is full. An
/// <see cref="IStepDisk"/> takes the place of the thread.
/// </summary>
internal sealed class EngineThread
{
    /// <summary>
    /// Reads served before waiting background work gets a step, so that readers cannot starve flushes.
    /// </summary>
    private const int JobsPerStep = 32;

    private readonly Func<bool> _step;
    private readonly SemaphoreSlim _places;
    private readonly Queue<IJob> _jobs = [];
    private readonly object _gate = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly IStepDisk? _steps;
    private int _jobsInRow;
    private bool _isPosted;
    private bool _stepDue;
    private bool _stopping;

    /// <param name="name">For a debugger's thread list.</param>
    /// <param name="queueMax">The most queued jobs.</param>
    /// <param name="step">Does a little background work and returns whether there is more; does not throw.</param>
    public EngineThread(IDisk disk, string name, int queueMax, Func<bool> step)
    {
        _step = step;
        _places = new SemaphoreSlim(queueMax);
        _steps = disk as IStepDisk;
        if (_steps is null)
        {
            new Thread(Run) { Name = name, IsBackground = true }.Start();
        }
    }

    /// <summary>Runs a job on the thread and returns its result or its exception.</summary>
    /// <exception cref="ObjectDisposedException">The thread has been stopped.</exception>
    public async Task<T> RunAsync<T>(Func<T> work, CancellationToken token)
    {
        await _places.WaitAsync(token).ConfigureAwait(false);
        var job = new Job<T>(work, _places, token);
        lock (_gate)
        {
            if (_stopping)
            {
                _places.Release();
                throw new ObjectDisposedException(nameof(ShardEngine));
            }

            _jobs.Enqueue(job);
            WakeLocked();
        }

        return await job.Completion.WaitAsync(token).ConfigureAwait(false);
    }

    /// <summary>Signals that there is background work.</summary>
    public void SignalStep()
    {
        lock (_gate)
        {
            _stepDue = true;
            WakeLocked();
        }
    }

    /// <summary>Finishes the jobs already posted and ends the thread.</summary>
    public Task StopAsync()
    {
        lock (_gate)
        {
            _stopping = true;
            WakeLocked();
        }

        return _ended.Task;
    }

    private bool HasWorkLocked => _jobs.Count > 0 || _stepDue || _stopping;

    private void WakeLocked()
    {
        if (_steps is null)
        {
            Monitor.Pulse(_gate);
        }
        else if (!_isPosted && HasWorkLocked)
        {
            _isPosted = true;
            _steps.Post(RunPosted);
        }
    }

    private void Run()
    {
        while (TryRunNext())
        {
            // Each turn has run one job or one step.
        }
    }

    private void RunPosted()
    {
        if (TryRunNext())
        {
            lock (_gate)
            {
                _isPosted = false;
                WakeLocked();
            }
        }
    }

    /// <summary>Waits for a job or a step, and runs it. False once the thread has ended.</summary>
    private bool TryRunNext()
    {
        if (!TryTake(out var job))
        {
            _ended.SetResult();
            return false;
        }

        _jobsInRow = job is null ? 0 : _jobsInRow + 1;
        if (job is not null)
        {
            job.Run();
        }
        else if (_step())
        {
            SignalStep();
        }

        return true;
    }

    /// <summary>The next job, or null for a step; false when stopped and empty.</summary>
    private bool TryTake(out IJob? job)
    {
        lock (_gate)
        {
            while (!HasWorkLocked)
            {
                Monitor.Wait(_gate);
            }

            if (_stepDue && !_stopping && (_jobs.Count == 0 || _jobsInRow >= JobsPerStep))
            {
                _stepDue = false;
                job = null;
                return true;
            }

            return _jobs.TryDequeue(out job);
        }
    }

    private interface IJob
    {
        void Run();
    }

    private sealed class Job<T>(Func<T> work, SemaphoreSlim places, CancellationToken token) : IJob
    {
        private readonly TaskCompletionSource<T> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<T> Completion => _done.Task;

        public void Run()
        {
            places.Release();
            if (token.IsCancellationRequested)
            {
                _done.TrySetCanceled(token);
                return;
            }

            try
            {
                _done.SetResult(work());
            }
            catch (Exception fault)
            {
                // The top of the thread's loop. The fault goes to the caller; ShardEngine has logged it.
                _done.SetException(fault);
            }
        }
    }
}
