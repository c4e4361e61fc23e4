using Ambry.Protocol;
using Ambry.Router;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Router;

/// <summary>Readers that lend their blocks while their clients take what they have.</summary>
public sealed class OfferedBlockTests
{
    private const int Kibi = 1024;
    private const int Mebi = 1024 * Kibi;

    [Theory]
    [InlineData(1)]
    [InlineData(3 * Mebi)]
    [InlineData((9 * Mebi) + 77)]
    [InlineData(3 * Mebi, true)]
    [InlineData((5 * Mebi) + 77, true)]
    public async Task Whatever_others_take_each_reader_gets_its_bytes(int size, bool isCoded = false)
    {
        var world = isCoded
            ? CodedWorld.Create(new ErasureCode(4, 2), configure: UseRealChunks)
            : new RouterWorld(configure: UseRealChunks);
        byte[] content = RouterWorld.Bytes(size);
        BlobId id = await world.PutAsync(content);
        await world.ShouldSoonHoldNothingAsync();
        var random = new Random(TestSeed.Value);
        List<Client> clients = [.. Enumerable.Range(0, 40).Select(_ => new Client(content))];
        foreach (Client client in clients)
        {
            await client.OpenAsync(world, id, random.Next(size), random.Next(1, size + 1));
            await client.TakeAsync(1, lends: true);
        }

        while (clients.Exists(client => !client.IsDone))
        {
            // Some keep their blocks, as readers do that know nothing of lending.
            int number = random.Next(clients.Count);
            await clients[number].TakeAsync(random.Next(1, 300 * Kibi), lends: number > 2);
        }

        await world.ShouldSoonHoldNothingAsync();
    }

    [Fact]
    public async Task Clients_that_stand_still_keep_nobody_waiting()
    {
        var world = new RouterWorld(configure: UseRealChunks);
        byte[] content = RouterWorld.Bytes(4 * Mebi);
        BlobId id = await world.PutAsync(content);
        await world.ShouldSoonHoldNothingAsync();
        var standing = new List<Client>();
        for (int i = 0; i < 100; i++)
        {
            standing.Add(new Client(content));
            await standing[^1].OpenAsync(world, id, 0, content.Length);
            await standing[^1].TakeAsync(16 * Kibi, lends: true);
        }

        (await world.ReadAsync(id)).ShouldBe(content);
        await world.ShouldReadAsync(await world.PutAsync(content), content);

        foreach (Client client in standing)
        {
            while (!client.IsDone)
            {
                await client.TakeAsync(Mebi, lends: true);
            }
        }

        await world.ShouldSoonHoldNothingAsync();
    }

    [Fact]
    public async Task The_rest_of_a_simple_blob_comes_in_small_blocks_while_memory_is_short()
    {
        (RouterWorld world, BlobId id) = await CreateShortOfMemoryAsync();

        await using var reader = (await world.Router.OpenReadAsync(id, 0, 4 * Mebi, ReadScope.Live, default)).Reader!;

        (await reader.ReadAsync(default)).Length.ShouldBe(64 * Kibi);
        (await reader.ReadAsync(default)).Length.ShouldBe(64 * Kibi);
    }

    [Fact]
    public async Task Small_reads_come_whole_while_memory_is_short_until_their_reserve_is_used_up()
    {
        (RouterWorld world, BlobId id) = await CreateShortOfMemoryAsync();
        long before = world.Router.BytesInUse;

        var readers = new List<IBlobReader>();
        foreach (int expectedBytes in (int[])[Mebi, Mebi, 64 * Kibi])
        {
            readers.Add((await world.Router.OpenReadAsync(id, 0, Mebi, ReadScope.Live, default)).Reader!);
            (await readers[^1].ReadAsync(default)).Length.ShouldBe(expectedBytes);
        }

        await Task.WhenAll(readers.Select(reader => reader.DisposeAsync().AsTask()));
        world.Router.BytesInUse.ShouldBe(before);
    }

    private static async Task<(RouterWorld World, BlobId Id)> CreateShortOfMemoryAsync()
    {
        var world = new RouterWorld(configure: UseRealChunks);
        BlobId id = await world.PutAsync(RouterWorld.Bytes(4 * Mebi));
        await world.ShouldSoonHoldNothingAsync();
        while (world.Router.BytesInUse < world.Options.MemoryBudgetBytes / 8 * 7)
        {
            (await world.Router.OpenReadAsync(id, 0, Mebi, ReadScope.Live, default)).Error.ShouldBe(RouterError.None);
        }

        return (world, id);
    }

    /// <summary>Eight whole chunks.</summary>
    private static void UseRealChunks(RouterOptions options)
    {
        options.ChunkSizeBytes = 4 * Mebi;
        options.MemoryBudgetBytes = 32L * Mebi;
    }

    private sealed class Client(byte[] content)
    {
        private IBlobReader _reader = null!;
        private ReadOnlyMemory<byte> _block;
        private int _position;

        // Of the block that the reader gave last.
        private int _taken;
        private int _end;

        public bool IsDone { get; private set; }

        public async Task OpenAsync(RouterWorld world, BlobId id, int offset, int length)
        {
            OpenBlobResult opened = await world.Router.OpenReadAsync(id, offset, length, ReadScope.Live, default);
            opened.Error.ShouldBe(RouterError.None);
            (_reader, _position) = (opened.Reader!, offset);
            _end = Math.Min(content.Length, offset + length);
        }

        public async Task TakeAsync(int bytes, bool lends)
        {
            if (IsDone)
            {
                return;
            }

            if (_block.IsEmpty)
            {
                (_block, _taken) = (await _reader.ReadAsync(default), 0);
            }

            if (_block.IsEmpty)
            {
                _position.ShouldBe(_end);
                await _reader.DisposeAsync();
                IsDone = true;
                return;
            }

            int taken = Math.Min(bytes, _block.Length);
            _block.Span[..taken].SequenceEqual(content.AsSpan(_position, taken)).ShouldBeTrue();
            _position += taken;
            _taken += taken;
            _block = lends && _reader.TryOffer(_taken) ? default : _block[taken..];
        }
    }
}
