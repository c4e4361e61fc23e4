using Ambry.Objects.Consistency;
using Ambry.Router;
using Ambry.Tests.Router;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class CompositeSearchTests
{
    [Fact]
    public async Task A_composite_with_unreadable_metadata_is_searched_as_if_it_was_appended_to()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        var first = (await world.PutWellAsync("log", RouterWorld.Bytes(3 * RouterWorld.ChunkBytes, seed: 1))).Version;
        var facts = new BlobFacts(world.Routing.Router);
        var chunk = (await facts.PartsOfAsync(first.Blob.Id, default)).Parts[0].Id;
        var (_, wanted) = await facts.BlobMetadataOfAsync(chunk, default);
        var list = await world.Routing.Router.StitchAsync(
            new PutBlobOptions(1, 1, new byte[] { 99 }), [new BlobPart(first.Blob.Id, first.SizeBytes)], default);

        (await new CompositeSearch(facts).FindAsync(list.Id, chunk, wanted!, default)).ShouldBe(Containment.Yes);
    }
}
