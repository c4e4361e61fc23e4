using Ambry.Gateway.Operations;
using Ambry.Objects;
using Ambry.Router;
using Ambry.Tests.Router;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class ObjectReaderStreamTests
{
    [Theory]
    [InlineData(RouterWorld.ChunkBytes)]
    [InlineData(3 * RouterWorld.ChunkBytes)]
    public void More_copies_can_be_open_than_blocks_fit_into_memory(int size)
    {
        var world = new RouterWorld(configure: options => options.MemoryBudgetBytes = 4 * RouterWorld.ChunkBytes);
        world.Run(async () =>
        {
            byte[] content = RouterWorld.Bytes(size);
            var source = await world.PutAsync(content);
            using var hashes = new ObjectHashes(algorithm: null);
            var streams = new List<ObjectReaderStream>();
            for (int i = 0; i < 10; i++)
            {
                var opened = await world.Router.OpenReadAsync(source, 0, size, ReadScope.Live, default);
                opened.Error.ShouldBe(RouterError.None);
                streams.Add(new ObjectReaderStream(ObjectReader.Of(opened.Reader!), size, hashes));
                await streams[^1].OfferFirstBlockAsync(default);
            }

            foreach (var stream in streams)
            {
                byte[] read = new byte[size];
                for (int at = 0; at < size;)
                {
                    at += await stream.ReadAsync(read.AsMemory(at));
                }

                await stream.DisposeAsync();
                read.ShouldBe(content);
            }

            await world.SettleAsync(TimeSpan.FromSeconds(5));
        });
    }
}
