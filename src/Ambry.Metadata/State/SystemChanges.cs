namespace Ambry.Metadata.State;

/// <summary>A setting set or removed.</summary>
/// <param name="Version">0 when it was removed.</param>
internal readonly record struct SettingChange(string Name, ulong Version);

/// <summary>The changes to the system shard after a position.</summary>
/// <param name="Position">The position to resume from.</param>
/// <param name="IsComplete">False when the journal does not reach back that far: everything has to be read again, and
/// the lists are empty.</param>
/// <param name="Buckets"> The newest state of each changed bucket by name, without its documents; null for a removed
/// one.</param>
internal sealed record SystemChangePage(
    ulong Position, bool IsComplete, IReadOnlyList<BucketChange> Buckets, IReadOnlyList<SettingChange> Settings)
{
    public bool IsEmpty => IsComplete && Buckets.Count == 0 && Settings.Count == 0;
}

/// <summary>
/// An in-memory journal of recent bucket and setting changes, for watchers. A position is a log index of the system
/// shard; positions increase. Bounded: a watcher that needs evicted changes must reread everything. The system shard's
/// apply writes it; any thread may read or wait.
/// </summary>
internal sealed class SystemChanges
{
    /// <summary>The most changed names retained.</summary>
    public const int MaxChanges = 4096;

    private readonly Lock _gate = new();
    private readonly Queue<Change> _changes = new();
    private TaskCompletionSource _next = NewSignal();
    private ulong _position;
    private ulong _floor;
    private bool _isStarted;

    /// <summary>Completes at the next change or restart. Take it before a <see cref="Read"/>.</summary>
    public Task NextChange => Volatile.Read(ref _next).Task;

    /// <summary>The position of the newest change, or of the journal's start.</summary>
    public ulong Position
    {
        get
        {
            lock (_gate)
            {
                return _position;
            }
        }
    }

    /// <summary>
    /// Clears the journal and restarts it at a position, after the state was opened or replaced. Waiters must reread
    /// everything.
    /// </summary>
    public void Restart(ulong position)
    {
        TaskCompletionSource signal;
        lock (_gate)
        {
            _changes.Clear();
            _position = position;
            _floor = position;
            _isStarted = true;
            signal = Advance();
        }

        signal.TrySetResult();
    }

    /// <summary>Records what one entry changed; nothing is recorded for an entry that changed nothing.</summary>
    public void Apply(ulong position, IReadOnlyList<BucketChange> buckets, IReadOnlyList<SettingChange> settings)
    {
        if (buckets.Count == 0 && settings.Count == 0)
        {
            return;
        }

        TaskCompletionSource signal;
        lock (_gate)
        {
            if (!_isStarted)
            {
                // Changes before this entry are unknown.
                _floor = position;
                _isStarted = true;
            }

            foreach (var bucket in buckets)
            {
                var light = bucket with { Bucket = bucket.Bucket?.WithoutDocuments() };
                _changes.Enqueue(new Change(position, light, null));
            }

            foreach (var setting in settings)
            {
                _changes.Enqueue(new Change(position, null, setting));
            }

            while (_changes.Count > MaxChanges)
            {
                _floor = _changes.Dequeue().Position;
            }

            _position = position;
            signal = Advance();
        }

        signal.TrySetResult();
    }

    /// <summary>Returns the changes after <paramref name="since"/>, if any.</summary>
    public SystemChangePage Read(ulong since)
    {
        lock (_gate)
        {
            return ReadLocked(since);
        }
    }

    /// <summary>Like <see cref="Read"/>, but waits for a change.</summary>
    public async ValueTask<SystemChangePage> WaitAsync(ulong since, CancellationToken token)
    {
        while (true)
        {
            Task changed;
            lock (_gate)
            {
                var page = ReadLocked(since);
                if (!page.IsEmpty)
                {
                    return page;
                }

                changed = _next.Task;
            }

            await changed.WaitAsync(token);
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private TaskCompletionSource Advance()
    {
        var signal = _next;
        _next = NewSignal();
        return signal;
    }

    private SystemChangePage ReadLocked(ulong since)
    {
        if (since < _floor || since > _position)
        {
            return new SystemChangePage(_position, IsComplete: false, [], []);
        }

        if (since == _position)
        {
            return new SystemChangePage(_position, IsComplete: true, [], []);
        }

        var buckets = new Dictionary<string, BucketChange>(StringComparer.Ordinal);
        var settings = new Dictionary<string, SettingChange>(StringComparer.Ordinal);
        foreach (var change in _changes.Where(change => change.Position > since))
        {
            if (change.Bucket is { } bucket)
            {
                buckets[bucket.Name] = bucket;
            }
            else if (change.Setting is { } setting)
            {
                settings[setting.Name] = setting;
            }
        }

        return new SystemChangePage(_position, IsComplete: true, [.. buckets.Values], [.. settings.Values]);
    }

    private readonly record struct Change(ulong Position, BucketChange? Bucket, SettingChange? Setting);
}
