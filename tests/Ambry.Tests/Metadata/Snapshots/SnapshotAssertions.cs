using Ambry.Metadata;
using Ambry.Metadata.Storage.Snapshots;
using Shouldly;

namespace Ambry.Tests.Metadata.Snapshots;

/// <summary>Reads snapshots and states whole and compares them with a model.</summary>
internal static class SnapshotAssertions
{
    public static async ValueTask<List<ShardItem>> ReadAllAsync(
        this IShardSnapshot snapshot, Func<int> pageBytes)
    {
        var all = new List<ShardItem>();
        ReadOnlyMemory<byte> after = default;
        while (await snapshot.ReadAsync(after, pageBytes(), CancellationToken.None) is { Count: > 0 } page)
        {
            all.AddRange(page);
            after = page[^1].Key;
        }

        return all;
    }

    public static void ShouldBe(this IReadOnlyList<ShardItem> items, SortedDictionary<byte[], byte[]> expected)
    {
        items.Count.ShouldBe(expected.Count);
        foreach (var (item, (key, value)) in items.Zip(expected))
        {
            if (!item.Key.Span.SequenceEqual(key) || !item.Value.Span.SequenceEqual(value))
            {
                Show(item.Key.Span, item.Value.Span).ShouldBe(Show(key, value));
            }
        }
    }

    private static string Show(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        $"{Convert.ToHexString(key)}: {Convert.ToHexString(value)}";
}
