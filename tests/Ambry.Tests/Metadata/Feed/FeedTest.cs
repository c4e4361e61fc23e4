using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Testing.Metadata;
using Microsoft.Extensions.Time.Testing;
using Shouldly;

namespace Ambry.Tests.Metadata.Feed;

/// <summary>A test with a store of one shard whose feed is on. The feed's first record is the bucket's.</summary>
public abstract class FeedTest : MetadataStoreTest
{
    private protected FakeTimeProvider Time { get; } = new(MetadataSamples.Time);

    private protected InMemoryMetadataStore Sharded => (InMemoryMetadataStore)Store;

    private protected ChangeFeed Feed => Sharded.Feed;

    protected override async ValueTask<IMetadataStore> OpenAsync(MetadataOptions options)
    {
        var store = InMemoryMetadataStore.Create(options with { ShardCount = 1 }, time: Time);
        await store.Feed.EnableAsync(Token);
        return store;
    }

    protected override ValueTask CloseAsync() => Sharded.DisposeAsync();

    private protected async Task<FeedPosition> HeadAsync() => (await Feed.GetHeadAsync(Token)).Positions[0];

    private protected ValueTask<FeedPage> ReadAsync(FeedPosition after) => Feed.ReadAsync(0, after, false, Token);

    /// <summary>Trims the rows before now that the named readers allow, and those above a size.</summary>
    private protected ValueTask<int> TrimAsync(long bytesMax = long.MaxValue) =>
        Feed.TrimAsync(0, Time.GetUtcNow(), bytesMax, Token);

    private protected async Task<IReadOnlyList<FeedRecord>> RecordsOfAsync(Func<Task> change)
    {
        var before = await HeadAsync();
        await change();
        var page = await ReadAsync(before);
        page.Fault.ShouldBe(CursorFault.None);
        return page.Records;
    }

    /// <summary>Commits keys a second apart. Returns the position before the first, and after each.</summary>
    private protected async Task<List<FeedPosition>> FillAsync(int count)
    {
        List<FeedPosition> positions = [await HeadAsync()];
        for (int i = 0; i < count; i++)
        {
            Time.Advance(TimeSpan.FromSeconds(1));
            await CommitAsync($"k{i}");
            positions.Add(await HeadAsync());
        }

        Time.Advance(TimeSpan.FromSeconds(1));
        return positions;
    }
}
