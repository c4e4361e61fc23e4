using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Ambry.Host.Connections;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Host;

/// <summary>The threads under test have names of their own, so that no other test's threads change.</summary>
public sealed class ThroughputSchedulingTests : IDisposable
{
    private const string Batched = "test batched";
    private const string Bound = "test bound";
    private const int Ordinary = 0;
    private const int Batch = 3;

    private readonly ConcurrentBag<Parked> _threads = [];

    public void Dispose()
    {
        foreach (Parked thread in _threads)
        {
            thread.Dispose();
        }
    }

    /// <summary>Fails if a new runtime names its threads otherwise.</summary>
    [Fact]
    public async Task The_executable_has_threads_of_both_names()
    {
        await using var ambry = new AmbryProcess();
        await ambry.StartAsync();

        string?[] names = Array.ConvertAll(
            Directory.GetDirectories($"/proc/{ambry.ProcessId}/task"), ThroughputScheduling.NameOf);

        names.ShouldContain(ThroughputScheduling.SocketThread);
        names.ShouldContain(ThroughputScheduling.PoolThread);
    }

    [SkippableFact]
    public async Task Threads_change_until_disposal_and_so_do_the_threads_that_they_start()
    {
        await SkipUnlessPoliciesChangeAsync();
        Parked socket = Start(Batched);
        Parked[] pool = StartPool(Environment.ProcessorCount);
        (Parked child, Parked poolChild) = (null!, null!);
        string all = await pool[0].ProcessorsAsync();
        Skip.If(pool.Length == 1 || CountOf(all) != pool.Length, "The process has one processor, or a quota.");

        using (ThroughputScheduling.Begin(Batched, Bound))
        {
            (child, poolChild) = (await socket.RunAsync(() => Start()), await pool[0].RunAsync(() => Start()));

            (await socket.PolicyAsync(), await pool[0].PolicyAsync()).ShouldBe((Batch, Ordinary));
            string[] own = await Task.WhenAll(pool.Select(thread => thread.ProcessorsAsync()));
            own.ShouldBeUnique();
            own.ShouldAllBe(list => list.All(char.IsAsciiDigit));
            (await socket.ProcessorsAsync(), await poolChild.ProcessorsAsync()).ShouldBe((all, all));
        }

        (await socket.PolicyAsync(), await child.PolicyAsync()).ShouldBe((Ordinary, Ordinary));
        (await Task.WhenAll(pool.Select(thread => thread.ProcessorsAsync()))).ShouldAllBe(list => list == all);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(1)]
    public async Task A_pool_with_another_number_of_threads_than_processors_is_not_bound(int more)
    {
        Parked[] pool = StartPool(Environment.ProcessorCount + more);
        string all = await Start().ProcessorsAsync();

        using var scheduling = ThroughputScheduling.Begin(Batched, Bound);

        (await Task.WhenAll(pool.Select(thread => thread.ProcessorsAsync()))).ShouldAllBe(list => list == all);
    }

    [SkippableFact]
    public async Task A_policy_that_the_operator_has_chosen_stays()
    {
        await SkipUnlessPoliciesChangeAsync();
        Parked chosen = Start("test chosen");
        Parked socket = Start(Batched);
        using var byOperator = ThroughputScheduling.Begin("test chosen", Bound);

        ThroughputScheduling.Begin(Batched, Bound).Dispose();

        (await chosen.PolicyAsync(), await socket.PolicyAsync()).ShouldBe((Batch, Ordinary));
    }

    /// <summary>Counts a list such as "0-3,8".</summary>
    private static int CountOf(string processors) => processors.Split(',')
        .Select(range => Array.ConvertAll(range.Split('-'), end => int.Parse(end, CultureInfo.InvariantCulture)))
        .Sum(ends => ends[^1] - ends[0] + 1);

    /// <summary>Asks util-linux, so that a fault in the code under test skips nothing.</summary>
    private async Task SkipUnlessPoliciesChangeAsync()
    {
        Skip.If(await Start().PolicyAsync() != Ordinary, "The tests run under another scheduling policy.");
        Skip.IfNot(File.Exists("/usr/bin/chrt"), "chrt is not installed.");
        using var trial = Process.Start("/usr/bin/chrt", ["--batch", "0", "true"]);
        await trial.WaitForExitAsync();
        Skip.If(trial.ExitCode != 0, "The system refuses SCHED_BATCH.");
    }

    private Parked[] StartPool(int threads) => [.. Enumerable.Range(0, threads).Select(_ => Start(Bound))];

    private Parked Start(string name = "test other")
    {
        var thread = new Parked(name);
        _threads.Add(thread);
        return thread;
    }

    /// <summary>A thread that runs what it is given, and reports how the kernel schedules it.</summary>
    private sealed class Parked : IDisposable
    {
        private readonly BlockingCollection<Action> _work = [];
        private readonly Thread _thread;

        public Parked(string name)
        {
            using var started = new ManualResetEventSlim();
            _work.Add(started.Set);
            _thread = new Thread(Serve) { Name = name, IsBackground = true };
            _thread.Start();
            started.Wait();
        }

        public Task<T> RunAsync<T>(Func<T> work)
        {
            var task = new Task<T>(work, TaskCreationOptions.RunContinuationsAsynchronously);
            _work.Add(() => task.RunSynchronously(TaskScheduler.Default));
            return task;
        }

        /// <summary>The 41st field of proc_pid_stat(5).</summary>
        public Task<int> PolicyAsync() => RunAsync(() => int.Parse(
            File.ReadAllText("/proc/thread-self/stat").Split(") ")[1].Split(' ')[38], CultureInfo.InvariantCulture));

        public Task<string> ProcessorsAsync() => RunAsync(() => File.ReadLines("/proc/thread-self/status")
            .Single(line => line.StartsWith("Cpus_allowed_list:", StringComparison.Ordinal)).Split('\t')[1]);

        public void Dispose()
        {
            // The kernel lists a thread a little longer than Join waits, and the next test counts by name.
            _ = RunAsync(() => Thread.CurrentThread.Name = "test ended");
            _work.CompleteAdding();
            _thread.Join();
            _work.Dispose();
        }

        private void Serve()
        {
            foreach (Action work in _work.GetConsumingEnumerable())
            {
                work();
            }
        }
    }
}
