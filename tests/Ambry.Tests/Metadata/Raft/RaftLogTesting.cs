using Ambry.Log;
using Ambry.Metadata.Raft.Groups;
using Ambry.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>The groups' logs of one node on a simulated disk, with the append log under them.</summary>
internal sealed class RaftLogNode : IAsyncDisposable
{
    public const string Folder = "meta/log";

    private RaftLogNode(AppendLog log, RaftLogs groups) => (AppendLog, Groups) = (log, groups);

    public AppendLog AppendLog { get; }

    public RaftLogs Groups { get; }

    public static AppendLogOptions LogOptions(DurabilityMode mode = DurabilityMode.Group) => new()
    {
        SegmentBytes = AppendLogOptions.MinSegmentBytes,
        Mode = mode,
        ZeroAheadBytes = 0,
    };

    public static RaftLogOptions Small(long retain = 0, int copy = 4096, int cache = 16 * 1024) => new()
    {
        RetainBytes = retain,
        CopyBytesMax = copy,
        CacheBytes = cache,
    };

    public static async Task<RaftLogNode> OpenAsync(
        SimDisk disk, int shards = 3, RaftLogOptions? options = null, AppendLogOptions? log = null)
    {
        var time = new FakeTimeProvider();
        var append = await AppendLog.OpenAsync(disk, Folder, log ?? LogOptions(), time, null, default);
        try
        {
            return new RaftLogNode(
                append,
                await RaftLogs.OpenAsync(append, shards, options ?? Small(), NullLogger.Instance, default));
        }
        catch
        {
            await append.DisposeAsync();
            throw;
        }
    }

    public IRaftLog For(int shard) => Groups.For(shard);

    public ValueTask DisposeAsync() => AppendLog.DisposeAsync();
}
