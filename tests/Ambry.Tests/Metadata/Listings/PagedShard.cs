using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Listings;
using Ambry.Metadata.Shards;
using Ambry.Testing.Metadata;

namespace Ambry.Tests.Metadata.Listings;

/// <summary>
/// A shard in memory that answers name queries in pages of unforeseeable size, now and then with none at all, and
/// sometimes late.
/// </summary>
internal sealed class PagedShard(int number, Random random) : IShard
{
    private readonly Lock _gate = new();
    private long _index;

    public MemoryShardState State { get; } = new(isDurable: true);

    public MetadataError Error { get; set; }

    public List<int> Asked { get; } = [];

    public int Number => number;

    public bool IsOpen => true;

    public void Set(byte[] key, byte[] value) => State.Apply(++_index, [new ShardChange(key, value)]);

    public ValueTask<CommandOutcome> SubmitAsync(ReadOnlyMemory<byte> command, CancellationToken token) =>
        throw new NotSupportedException();

    public ValueTask<CommandOutcome> SubmitWithRetryAsync(ReadOnlyMemory<byte> command) =>
        throw new NotSupportedException();

    public async ValueTask<ShardPage> ReadAsync(ShardQuery query, CancellationToken token)
    {
        var names = (KeysQuery)query;
        int bytesMax;
        int kind;
        lock (_gate)
        {
            Asked.Add(names.Limit);
            bytesMax = random.Next(3) == 0 ? random.Next(1, 400) : int.MaxValue;
            kind = random.Next(10);
        }

        if (kind < 4)
        {
            await Task.Yield();
        }

        return Error != MetadataError.None ? ShardPage.Refused(Error)
            : kind == 9 ? new ShardPage(MetadataError.None, [], IsTruncated: true)
            : await KeyLister.ListAsync(State, names, bytesMax, token);
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
