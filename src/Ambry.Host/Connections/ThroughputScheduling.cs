using System.Globalization;
using System.Numerics;
using System.Runtime.InteropServices;

namespace Ambry.Host.Connections;

/// <summary>
/// Asks Linux to favour throughput until disposal: socket threads get SCHED_BATCH, and each pool thread is bound to
/// its own processor; see ADR 0038. Neither needs a privilege, and a refusal only costs speed. The runtime gives each
/// new thread the process's processors, so none inherits a binding. Not thread safe.
/// </summary>
internal sealed class ThroughputScheduling : IDisposable
{
    // The runtime's names for its threads.
    public const string SocketThread = ".NET Sockets";
    public const string PoolThread = ".NET TP Worker";

    private const string Tasks = "/proc/self/task";

    // SCHED_OTHER and SCHED_BATCH.
    private const int Ordinary = 0;
    private const int Batch = 3;

    /// <summary>The C library's cpu_set_t has 1,024 bits.</summary>
    private const int MaskWords = 16;
    private const int MaskBytes = MaskWords * sizeof(ulong);

    private readonly int[] _batchedBefore;
    private readonly int[] _batched;
    private readonly int[] _bound;

    private ThroughputScheduling(int[] batchedBefore, int[] batched, int[] bound) =>
        (_batchedBefore, _batched, _bound) = (batchedBefore, batched, bound);

    /// <summary>Changes no thread for which the operator has chosen a policy or processors of its own.</summary>
    public static ThroughputScheduling Begin() => Begin(SocketThread, PoolThread);

    public static ThroughputScheduling Begin(string batchedName, string boundName)
    {
        int[] threads = ListThreads();
        int[] batchedBefore = Array.FindAll(threads, thread => GetScheduler(thread) == Batch);
        ILookup<string?, int> byName = threads.ToLookup(thread => NameOf($"{Tasks}/{thread}"));
        int[] batched = Move(byName[batchedName], from: Ordinary, to: Batch);
        return new ThroughputScheduling(batchedBefore, batched, Bind([.. byName[boundName]]));
    }

    /// <summary>Returns null if the thread has ended.</summary>
    public static string? NameOf(string taskFolder)
    {
        try
        {
#pragma warning disable RS0030 // The kernel's list of threads is on no disk.
            return File.ReadAllText($"{taskFolder}/comm").TrimEnd('\n');
#pragma warning restore RS0030 // End of the read.
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public void Dispose()
    {
        if (_batched.Length > 0)
        {
            Move(_batched, from: Batch, to: Ordinary);

            // A thread that a socket thread has started until now has inherited the policy.
            Move(ListThreads().Except(_batchedBefore), from: Batch, to: Ordinary);
        }

        // A pool thread may have ended, and another process may have its id.
        ulong[] all = MaskOf(Environment.ProcessId);
        foreach (int thread in _bound.Where(thread => Directory.Exists($"{Tasks}/{thread}")))
        {
            _ = SetAffinity(thread, MaskBytes, all);
        }
    }

    /// <summary>Returns the threads whose policy it has changed.</summary>
    private static int[] Move(IEnumerable<int> threads, int from, int to) =>
        [.. threads.Where(thread => GetScheduler(thread) == from && SetScheduler(thread, to, priority: 0) == 0)];

    /// <summary>
    /// Binds only if there is one thread for each processor that the process may run on. A container's quota usually
    /// leaves it fewer, and all containers of a machine would then choose the same processors.
    /// </summary>
    private static int[] Bind(int[] threads)
    {
        ulong[] all = MaskOf(Environment.ProcessId);
        if (threads.Length != Environment.ProcessorCount
            || threads.Length != all.Sum(BitOperations.PopCount)
            || !Array.TrueForAll(threads, thread => MaskOf(thread).SequenceEqual(all)))
        {
            return [];
        }

        var processors = Enumerable.Range(0, MaskBytes * 8).Where(bit => (all[bit / 64] >> bit & 1) != 0);
        foreach ((int thread, int processor) in threads.Zip(processors))
        {
            ulong[] one = new ulong[MaskWords];
            one[processor / 64] = 1UL << processor;
            _ = SetAffinity(thread, MaskBytes, one);
        }

        return threads;
    }

    /// <summary>Returns no processors if the call fails.</summary>
    private static ulong[] MaskOf(int thread)
    {
        ulong[] mask = new ulong[MaskWords];
        _ = GetAffinity(thread, MaskBytes, mask);
        return mask;
    }

    private static int[] ListThreads()
    {
        try
        {
            int[] threads = Array.ConvertAll(
                Directory.GetDirectories(Tasks),
                folder => int.Parse(Path.GetFileName(folder), CultureInfo.InvariantCulture));

            // The /proc of another PID namespace has other numbers, which here could mean other processes.
            return threads.Contains(Environment.ProcessId) ? threads : [];
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            // The process has no /proc, or no free descriptor.
            return [];
        }
    }

    [DllImport("libc", EntryPoint = "sched_getscheduler")]
    private static extern int GetScheduler(int thread);

    [DllImport("libc", EntryPoint = "sched_setscheduler")]
    private static extern int SetScheduler(int thread, int policy, in int priority);

    [DllImport("libc", EntryPoint = "sched_getaffinity")]
    private static extern int GetAffinity(int thread, nuint maskBytes, [Out] ulong[] mask);

    [DllImport("libc", EntryPoint = "sched_setaffinity")]
    private static extern int SetAffinity(int thread, nuint maskBytes, [In] ulong[] mask);
}
