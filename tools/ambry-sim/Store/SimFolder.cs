using Ambry.Disks;
using Ambry.Testing;

namespace Ambry.Simulator.Store;

/// <summary>
/// A folder of a simulated drive, in place of a <see cref="FileDisk"/>. Syncs and some reads take time. Calls on a hung
/// drive wait, and time out as the real ones do. Calls that would block their caller complete at once.
/// </summary>
internal sealed class SimFolder(SimFiles files, SimDrive drive, string root, FileDiskOptions options)
    : IFolderDisk, IStepDisk
{
    private int _waiting;
    private long _waitsSince;
    private (long At, long Bytes) _used = (-1, 0);

    public string Name => root == "" ? drive.Path : $"{drive.Path}/{root}";

    public long FreeBytes
    {
        get
        {
            // Adding up the files for every append would take most of a run.
            if (_used.At < 0 || Clock.GetElapsedTime(_used.At) > TimeSpan.FromSeconds(1) || Disk.Broken is not null)
            {
                _ = Disk.FreeBytes;
                _used = (Clock.GetTimestamp(), Disk.UsedBytes + drive.ForeignBytes);
            }

            return TotalBytes - _used.Bytes;
        }
    }

    public long TotalBytes => SimDrive.CapacityBytes;

    public int HungCalls { get; private set; }

    public TimeSpan? Stall => _waiting + HungCalls > 0 ? Clock.GetElapsedTime(_waitsSince) : TimeSpan.Zero;

    public TimeSpan ReadBacklog => TimeSpan.Zero;

    public bool IsMounted => root == "";

    public bool ReadsMayBlock => false;

    public long ReadAt => 0;

    public MirrorUpkeep? Upkeep => null;

    private SimDisk Disk => files.DiskOf(drive);

    private ProcessClock Clock => files.Clock;

    public string ReadDeviceState() => $"{drive.Disk.Broken}";

    public void RequireFree(long bytes) => this.ThrowIfLessFree(bytes);

    public bool FileExists(string path) => Disk.FileExists(Full(path));

    public void CreateDirectory(string path) => Disk.CreateDirectory(Full(path));

    public IReadOnlyList<string> ListFiles(string directory) => Disk.ListFiles(Full(directory));

    public IReadOnlyList<string> ListDirectories(string directory) => Disk.ListDirectories(Full(directory));

    public IDiskFile Open(string path, bool create) =>
        new SimFile(this, Disk.Open(Full(path), create), files.Ending);

    public void Rename(string from, string to) => Disk.Rename(Full(from), Full(to));

    public void Delete(string path) => Disk.Delete(Full(path));

    public void DeleteDirectory(string path) => Disk.DeleteDirectory(Full(path));

    public async ValueTask SyncDirectoryAsync(string directory, CancellationToken token)
    {
        await WaitAsync(isWrite: true, takesTime: true);
        await Disk.SyncDirectoryAsync(Full(directory), token);
    }

    public async ValueTask CallAsync(Action<IDisk> calls)
    {
        await WaitAsync(isWrite: true, takesTime: false);
        calls(this);
    }

    public IDisposable? TryLock(string path)
    {
        Open(path, create: true).Dispose();
        return Disk.TryLock(Full(path));
    }

    public IDisposable? TryOwn(string path, Action onLost) => TryLock(path);

    public ValueTask<byte[]?> TryReadSecretAsync(string path, int maxBytes, CancellationToken token) =>
        this.TryReadAllAsync(path, maxBytes, token);

    public ValueTask WriteSecretAsync(string path, ReadOnlyMemory<byte> bytes, CancellationToken token) =>
        this.WriteAtomicAsync(path, bytes, token);

    public void Post(Action step) => _ = RunAsync(step);

    public void Dispose()
    {
        // It has no threads.
    }

    private string Full(string path) => root == "" ? path : path == "" ? root : $"{root}/{path}";

    public bool MissesCache() => files.Random.Next(4) == 0;

    private async Task RunAsync(Action step)
    {
        await Clock.WaitAsync(TimeSpan.FromMicroseconds(1 + files.Random.Next(200)));
        await WaitForDeviceAsync();
        files.IsInStep = true;
        var running = new Task(step);
        running.RunSynchronously(InlineScheduler.Instance);
        files.IsInStep = false;
        await running;
    }

    public async ValueTask WaitAsync(bool isWrite, bool takesTime)
    {
        if (isWrite)
        {
            options.OnWrite?.Invoke();
        }

        if (files.IsInStep)
        {
            return;
        }

        if (takesTime)
        {
            await Clock.WaitAsync(drive.Slowness + TimeSpan.FromMicroseconds(50 + files.Random.Next(2000)));
        }

        if (!drive.Answering.IsCompleted)
        {
            await OutwaitHangAsync(isWrite ? options.WriteLimit : options.ReadLimit);
        }
    }

    private async Task OutwaitHangAsync(TimeSpan limit)
    {
        Task answered = WaitForDeviceAsync();
        await answered.WaitAsync(limit, Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!answered.IsCompleted)
        {
            HungCalls++;
            _ = answered.ContinueWith(_ => HungCalls--, TaskScheduler.Default);
            throw new DiskException(DiskFault.Hung, $"A call on {Name} has hung for {limit}.", null);
        }
    }

    private async Task WaitForDeviceAsync()
    {
        _waitsSince = _waiting++ == 0 ? Clock.GetTimestamp() : _waitsSince;
        await drive.Answering;
        await Clock.Running;
        _waiting--;
    }

    /// <summary>LiteDB starts a task that writes its log, and blocks until that has caught up.</summary>
    private sealed class InlineScheduler : TaskScheduler
    {
        public static readonly InlineScheduler Instance = new();

        protected override void QueueTask(Task task) => TryExecuteTask(task);

        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => TryExecuteTask(task);

        protected override IEnumerable<Task> GetScheduledTasks() => [];
    }
}
