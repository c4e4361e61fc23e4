using Ambry.Metadata;
using Ambry.Metadata.State;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Engine;

public sealed class WriteSetTests
{
    /// <summary>A false "no" deletes a blob that a copy still uses. The first two tables are 64 apart.</summary>
    [Fact]
    public async Task A_prefix_is_found_exactly_when_the_leaves_the_memtable_or_the_batch_leave_a_key_with_it()
    {
        var random = new Random(TestSeed.Value);
        var model = new EngineModel(new EngineDisk(), random);
        await using var engine = await model.OpenAsync();
        HashSet<string> keys = [];
        for (int batch = 0; batch < 300; batch++)
        {
            var writes = new WriteSet(engine);
            for (int change = random.Next(4); change > 0; change--)
            {
                string key = $"{Prefix()}{random.Next(2)}";
                if (keys.Add(key))
                {
                    writes.Set(EngineModel.Bytes(key), new byte[] { 1 });
                }
                else
                {
                    keys.Remove(key);
                    writes.Remove(EngineModel.Bytes(key));
                }
            }

            for (int probe = 0; probe < 10; probe++)
            {
                string prefix = Prefix();
                bool isAny = await writes.IsAnyAsync(EngineModel.Bytes(prefix), CancellationToken.None);
                var first = await writes.GetAsync(EngineModel.Bytes($"{prefix}0"), CancellationToken.None);

                (isAny, first.HasValue).ShouldBe(
                    (keys.Overlaps([$"{prefix}0", $"{prefix}1"]), keys.Contains($"{prefix}0")),
                    $"seed {TestSeed.Value}, batch {batch}");
            }

            model.Apply(engine, [.. writes.Changes]);
            await (batch % 25 == 24 ? engine.FlushAsync(CancellationToken.None) : ValueTask.CompletedTask);
        }

        string Prefix() => $"{"0p1"[random.Next(3)]}{random.Next(8)}";
    }

    [Fact]
    public void A_version_cannot_be_written_like_another_row()
    {
        var writes = new WriteSet(new MemoryShardState(isDurable: true));
        var (bucket, key) = (new BucketId(1), MetadataSamples.Key("k"));
        byte[][] rows =
            [StateKeys.Object(bucket, key), StateKeys.Older(bucket, key, 7), StateKeys.OlderNull(bucket, key)];

        foreach (byte[] row in rows)
        {
            Should.Throw<InvariantViolationException>(() => writes.Set(row, new byte[1]));
            Should.Throw<InvariantViolationException>(() => writes.Remove(row));
        }

        writes.Changes.ShouldBeEmpty();
    }
}
