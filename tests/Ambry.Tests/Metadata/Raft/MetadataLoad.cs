using System.Collections.Concurrent;
using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Testing.Metadata;
using Shouldly;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>
/// Writers that create buckets of different names in shard 0 until they are stopped, and remember what was answered.
/// A name is given to one command only, so that one that took effect twice would show.
/// </summary>
internal sealed class MetadataLoad(MetadataCluster cluster, string prefix)
{
    private readonly ConcurrentDictionary<string, bool> _acknowledged = new();
    private readonly CancellationTokenSource _stop = new();
    private Task _writers = Task.CompletedTask;
    private int _next;
    private int _unknown;

    public int Acknowledged => _acknowledged.Count;

    public int Unknown => Volatile.Read(ref _unknown);

    public static CreateBucketCommand Create(string name) => new(name, "owner", "region", 1, MetadataSamples.Time);

    public static GetQuery Find(string name) => new(null, StateKeys.Bucket(name));

    public void Start(int writers) =>
        _writers = Task.WhenAll(Enumerable.Range(0, writers).Select(_ => Task.Run(WriteAsync)));

    public async Task WaitForMoreAsync(int count)
    {
        int goal = Acknowledged + count;
        await cluster.UntilAsync(() => Acknowledged >= goal, $"{goal} acknowledged writes");
    }

    /// <summary>Stops, and looks whether every member that is there comes to have everything that was
    /// acknowledged.</summary>
    public async Task StopAndExpectAllAsync()
    {
        await _stop.CancelAsync();
        await _writers;
        foreach (var node in cluster.Nodes.Values)
        {
            await cluster.UntilAsync(
                () => _acknowledged.Keys.All(name => node.BucketCache.Find(name) is not null),
                $"{Acknowledged} acknowledged buckets on {node.Self}");
        }

        string[][] contents = await cluster.SettledContentsAsync(0);
        Array.ForEach(contents, content => content.ShouldBe(contents[0]));
        foreach (string name in _acknowledged.Keys.Take(20))
        {
            (await cluster.ReadAsync(0, Find(name))).Rows.Count.ShouldBe(1, name);
        }
    }

    private async Task WriteAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            string name = $"{prefix}-{Interlocked.Increment(ref _next)}";
            var outcome = await cluster.SubmitAsync(0, Create(name));
            if (outcome.Error == MetadataError.None)
            {
                _acknowledged[name] = true;
            }
            else
            {
                outcome.Error.ShouldBe(MetadataError.Unavailable, name);
                Interlocked.Increment(ref _unknown);
            }
        }
    }
}
