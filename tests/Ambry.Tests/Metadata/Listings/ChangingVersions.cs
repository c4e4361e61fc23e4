using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Listings;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Testing.Metadata;

namespace Ambry.Tests.Metadata.Listings;

/// <summary>
/// A shard with versions of a few names. Between any two reads of its state, in the middle of a listing too, some are
/// put and some are deleted; those in <see cref="Lasting"/> stay. Used by one test.
/// </summary>
internal sealed class ChangingVersions(Random random) : IShard, IShardState
{
    private readonly MemoryShardState _state = new(isDurable: true);
    private readonly MetadataSamples _samples = new(random.Next());
    private readonly List<(string Name, ulong Version)> _passing = [];
    private ShardMachine? _machine;
    private long _index;
    private bool _isListed;

    public static BucketId Bucket => new(7);

    public HashSet<ulong> Lasting { get; } = [];

    public int Number => 0;

    public bool IsOpen => true;

    public long AppliedIndex => _state.AppliedIndex;

    public long FlushedIndex => _state.FlushedIndex;

    public bool HasFailed => false;

    public bool IsDamaged => false;

    public async ValueTask FillAsync()
    {
        for (int i = 0; i < 40; i++)
        {
            await PutAsync(isLasting: random.Next(3) == 0);
        }
    }

    public async ValueTask<ShardPage> ReadAsync(ShardQuery query, CancellationToken token)
    {
        _isListed = true;
        int bytesMax = random.Next(2) == 0 ? 1 : 2000;
        return await KeyLister.ListAsync(this, (KeysQuery)query, bytesMax, token);
    }

    public async ValueTask<ReadOnlyMemory<byte>?> GetAsync(ReadOnlyMemory<byte> key, CancellationToken token)
    {
        await ChangeAsync();
        return await _state.GetAsync(key, token);
    }

    public async ValueTask<IReadOnlyList<ShardItem>> ScanAsync(
        ReadOnlyMemory<byte> from, ReadOnlyMemory<byte> to, int limit, CancellationToken token)
    {
        await ChangeAsync();
        return await _state.ScanAsync(from, to, limit, token);
    }

    public ValueTask<CommandOutcome> SubmitAsync(ReadOnlyMemory<byte> command, CancellationToken token) =>
        throw new NotSupportedException();

    public ValueTask<CommandOutcome> SubmitWithRetryAsync(ReadOnlyMemory<byte> command) =>
        throw new NotSupportedException();

    public void Apply(long index, IReadOnlyList<ShardChange> changes) => throw new NotSupportedException();

    public ValueTask<MetadataError> WaitForRoomAsync(CancellationToken token) => throw new NotSupportedException();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private async ValueTask ChangeAsync()
    {
        if (!_isListed || random.Next(3) > 0)
        {
            return;
        }

        if (_passing.Count == 0 || random.Next(4) == 0)
        {
            await PutAsync(isLasting: false);
            return;
        }

        // All newer ones of a name at once, often enough: then a lasting one becomes current.
        string name = _passing[random.Next(_passing.Count)].Name;
        var gone = _passing.Where(version => version.Name == name)
            .OrderByDescending(version => version.Version).Take(random.Next(1, 5)).ToList();
        _passing.RemoveAll(gone.Contains);
        await ApplyAsync([.. gone.Select(version => new DeleteVersionCommand(
            Bucket, MetadataSamples.Key(name), new VersionRef(version.Version), default))]);
    }

    private async ValueTask PutAsync(bool isLasting)
    {
        string name = $"n{random.Next(3)}";
        var put = new CommitObjectCommand(
            Bucket, MetadataSamples.Key(name), _samples.Version(), default, VersioningMode.Enabled);
        ulong version = (await ApplyAsync(put))[0].Version!.Number;
        if (isLasting)
        {
            Lasting.Add(version);
        }
        else
        {
            _passing.Add((name, version));
        }
    }

    private ValueTask<CommandOutcome[]> ApplyAsync(params Command[] commands)
    {
        _machine ??= new ShardMachine(_state, new BucketCache());
        byte[] batch = BatchCodec.Encode([.. commands.Select(
            command => (ReadOnlyMemory<byte>)CommandCodec.Encode(command))]);
        return _machine.ApplyAsync(++_index, batch, CancellationToken.None);
    }
}
