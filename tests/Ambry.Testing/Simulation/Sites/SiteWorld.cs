using System.Diagnostics.Metrics;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Sites;

namespace Ambry.Testing.Simulation.Sites;

/// <summary>
/// Sites on one thread and one simulated time, with the network between them. <see cref="SiteHistory"/> checks every
/// change of a version at every site. For one thread only.
/// </summary>
internal sealed class SiteWorld
{
    public const string Plain = "plain";
    public const string Versioned = "versioned";
    public const string Locked = "locked";
    public const string Owner = "owner";

    /// <summary>Covers the longest pause of a retry, and that of a bucket whose deletion has failed.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private static readonly DateTimeOffset Start = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    private readonly Action<string>? _write;
    private Exception? _fault;

    private SiteWorld(int seed, Meter meter, Action<string>? write)
    {
        (Random, _write) = (new Random(seed), write);
        (Network, History, Metrics) = (new SiteNetwork(this), new SiteHistory(this), new SiteMetrics(meter, Time));
    }

    public static IReadOnlyList<string> Buckets { get; } = [Plain, Versioned, Locked];

    public SimTime Time { get; } = new(Start);

    public Random Random { get; }

    public SiteNetwork Network { get; }

    public SiteHistory History { get; }

    public SiteMetrics Metrics { get; }

    /// <summary>The members of the group, in the order of their joining.</summary>
    public List<SimulatedSite> Sites { get; } = [];

    /// <summary>The bytes of every ETag that a client has used.</summary>
    public Dictionary<string, byte[]> Contents { get; } = [];

    /// <summary>Replaced stores. While a run lasts, finalizers must not wake the tasks that wait in them.</summary>
    public List<object> Abandoned { get; } = [];

    public SiteOptions Options { get; set; } =
        new() { WaitsForRecords = false, IsShared = false, PageEntries = 4, BatchedBytesMax = 200 };

    public SiteDefect Defect { get; set; }

    /// <summary>Whether all sites have undo on. Set it before the first is founded.</summary>
    public bool HasUndo { get; set; }

    public ulong TraceHash { get; private set; }

    public int Comparisons { get; set; }

    public static void Run(int seed, Func<SiteWorld, Task> body, Action<string>? write = null)
    {
        using var meter = new Meter(SiteMetrics.MeterName + ".Simulated");
        var world = new SiteWorld(seed, meter, write);
        OneThread.Run(() => body(world), seed, () => world.HasNoFault() && world.Time.TryFireNext());
        world.HasNoFault();
    }

    public static void Demand(bool isTrue, string message)
    {
        if (!isTrue)
        {
            throw new SimulationFault(message);
        }
    }

    public void Trace(string line)
    {
        TraceHash = line.Aggregate(TraceHash + (ulong)Time.Elapsed.Ticks, (hash, one) => (hash * 1099511628211) ^ one);
        _write?.Invoke(FormattableString.Invariant($"{Time.Elapsed.TotalSeconds,10:F3} {line}"));
    }

    /// <summary>Ends the run with the task's fault, which the product's code must not catch.</summary>
    public async Task WatchAsync(Task task)
    {
        try
        {
            await task;
        }
        catch (Exception fault)
        {
            Fail(fault);
        }
    }

    public void Fail(Exception fault)
    {
        _write?.Invoke($"FAULT {fault.Message}");
        _fault ??= fault;
    }

    public Task PauseAsync(int millisecondsMax) =>
        Time.WaitAsync(TimeSpan.FromMilliseconds(1 + Random.Next(millisecondsMax)));

    public T Pick<T>(IReadOnlyList<T> items) => items[Random.Next(items.Count)];

    public async Task UntilAsync(string what, Func<Task<bool>> isMet)
    {
        for (int polls = 0; !await isMet(); polls++)
        {
            if (polls == Patience.TotalSeconds * 4)
            {
                throw new SimulationFault($"it never happens that {what}{await DescribeAsync()}");
            }

            await Time.WaitAsync(TimeSpan.FromMilliseconds(250));
        }
    }

    /// <summary>Creates the first site, with an unversioned, a versioned and an object-lock bucket.</summary>
    public async Task<SimulatedSite> FoundAsync()
    {
        var site = new SimulatedSite(this, "a", shardCount: 1 + Random.Next(3));
        Sites.Add(site);
        KeyValuePair<string, ReadOnlyMemory<byte>>[] settings =
        [
            new(BucketSettings.Versioning, BucketSettings.ToBytes(VersioningMode.Enabled)!.Value),
            new(BucketSettings.ObjectLock, default(BucketLock).Encode()),
        ];
        for (int i = 0; i < Buckets.Count; i++)
        {
            var request = new CreateBucketRequest(Buckets[i], Owner, "sim") { Settings = settings[..i] };
            var created = await site.Objects.CreateBucketAsync(request, default);
            Demand(created.Error == ObjectError.None, $"creating {Buckets[i]} answers {created.Error}");
        }

        return site;
    }

    /// <summary>Adds an empty site, and waits until it has the buckets. A failed call is repeated.</summary>
    public async Task<SimulatedSite> JoinAsync(SimulatedSite primary, string name)
    {
        var site = new SimulatedSite(this, name, shardCount: 1 + ((Sites[^1].Store.ShardCount + 3) % 3));
        string invitation = await primary.Node.Joins.InviteAsync(name, primary.Name, default);
        await UntilAsync($"{name} joins", async () =>
        {
            try
            {
                return await site.Node.Joins.JoinAsync(invitation, default) == name;
            }
            catch (IOException fault) when (fault is not SiteRefusedException)
            {
                return false;
            }
        });
        await UntilAsync(
            $"{name} has the buckets",
            () => Task.FromResult(Buckets.All(bucket => site.Store.BucketCache.Find(bucket) is not null)));
        Sites.Add(site);
        Trace($"{name} has joined");
        return site;
    }

    /// <summary>Waits until every site has merged all that any site has, and no feed grows any more.</summary>
    public async Task SettleAsync()
    {
        const int RoundsMax = 12;
        for (int round = 0; round < RoundsMax; round++)
        {
            string before = await ReadHeadsAsync();
            await UntilAsync("all sites have merged each other's feeds", HaveMerged(await ReadProgressAsync()));
            if (before == await ReadHeadsAsync())
            {
                return;
            }

            if (round > 1 && FindDisputedEnd() is { } rest)
            {
                Leap(rest);
            }
        }

        throw new SimulationFault("the feeds do not come to rest");
    }

    /// <summary>Skips a time in which no process runs.</summary>
    public void Leap(TimeSpan span)
    {
        Trace($"leap of {span}");
        Time.Leap(span);
    }

    /// <summary>
    /// While a compliance retention binds at one site and has ended at another, which has a longer governance
    /// retention, neither site may give way. Returns the time until the slowest clock has passed that end.
    /// </summary>
    private TimeSpan? FindDisputedEnd()
    {
        // After a jump of the wall clock, locks end by the earlier of it and the steady clock.
        var clocks = Sites.ConvertAll(site => site.Services.Content.Now);
        var ends = Sites.SelectMany(site => History.KeysOf(site).Values.SelectMany(versions => versions))
            .Where(version => ObjectLock.Of(version).Retention is not null)
            .GroupBy(version => version.ReferenceId, version => ObjectLock.Of(version).Retention!.Value)
            .SelectMany(same => same.Where(one => one.IsCompliance && same.Any(other => !other.IsCompliance)))
            .Where(one => one.Until > clocks.Min() && one.Until <= clocks.Max());
        return ends.Max(one => (TimeSpan?)(one.Until - clocks.Min()));
    }

    private async Task<string> DescribeAsync()
    {
        List<string> lines = [""];
        foreach (var site in Sites)
        {
            var peers = (await site.Node.ReadReportAsync(default))?.Peers ?? [];
            lines.Add($"{site.Name}: {await site.DescribeControlAsync()}");
            lines.AddRange(peers.Select(peer =>
                $"  of {peer.Name}: {peer.Fault} {string.Join(' ', peer.Failed)} {string.Join(' ', peer.Notes)}"));
        }

        return string.Join('\n', lines);
    }

    private Func<Task<bool>> HaveMerged(List<SiteMark> start) => async () =>
        (await ReadProgressAsync()).All(own => start.All(other => own.HasMerged(other)));

    private async Task<List<SiteMark>> ReadProgressAsync()
    {
        List<SiteMark> marks = [];
        foreach (var site in Sites)
        {
            marks.Add(await site.ReadMarkAsync());
        }

        return marks;
    }

    private async Task<string> ReadHeadsAsync() =>
        string.Join(' ', (await ReadProgressAsync()).Select(mark => mark.Progress.Heads));

    private bool HasNoFault() => _fault is null ? true : throw new SimulationFault(
        _fault is SimulationFault ? _fault.Message : _fault.ToString());
}
