using Ambry.Metadata;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;
using Ambry.Metadata.State;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata;

/// <summary>Objects of thousands of parts, and names of thousands of versions: who needs little pays little.</summary>
public sealed class LargeVersionTests
{
    private static readonly BucketRecord OwningKey = new(
        new BucketId(7), "home", MetadataSamples.Time, "owner", "region", 4);

    [Fact]
    public void A_listing_gets_what_it_shows_and_no_parts()
    {
        var version = Version(parts: 2000);
        byte[] stored = VersionCodec.Encode(version);
        var listed = VersionCodec.ForListing(stored);
        listed.Length.ShouldBeLessThan(400);
        stored.Length.ShouldBeGreaterThan(20_000);

        VersionCodec.TryDecode(listed.Span, out var read).ShouldBeTrue();
        read.ShouldBe(version with
        {
            Headers = read.Headers,
            UserMetadata = read.UserMetadata,
            Blob = read.Blob,
            Parts = [],
            Tags = read.Tags,
            Fields = read.Fields,
            UploadId = null,
            IsNull = true,
        });
        read.Headers.ShouldBe(version.Headers);
        read.Blob.Id.ShouldBe(version.Blob.Id);
    }

    [Fact]
    public void What_is_cut_short_is_left_to_others()
    {
        byte[] stored = VersionCodec.Encode(Version(parts: 3));
        for (int length = 0; length < stored.Length; length++)
        {
            var cut = stored.AsMemory(0, length);
            var listed = VersionCodec.ForListing(cut);
            (listed.Equals(cut) || VersionCodec.TryDecode(listed.Span, out _)).ShouldBeTrue();
        }
    }

    [Fact]
    public void Parts_are_decoded_when_somebody_looks()
    {
        var version = Version(parts: 2000);
        byte[] stored = VersionCodec.Encode(version);
        VersionCodec.TryDecode(stored, out _).ShouldBeTrue();
        long before = GC.GetAllocatedBytesForCurrentThread();
        VersionCodec.TryDecode(stored, out var read).ShouldBeTrue();
        read.Parts.Count.ShouldBe(2000);
        (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBeLessThan(stored.Length + 4096);
        read.Parts.ShouldBe(version.Parts);
        VersionCodec.Encode(read).ShouldBe(stored);
    }

    [Fact]
    public void A_look_up_does_not_copy_the_parts()
    {
        var version = Version(parts: 10_000);
        byte[] stored = VersionCodec.Encode(version);
        StoredValues.Version(stored);
        long before = GC.GetAllocatedBytesForCurrentThread();
        var read = StoredValues.Version(stored);
        (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBeLessThan(4096);
        read.Parts.ShouldBe(version.Parts);
        VersionCodec.Encode(read).ShouldBe(stored);
    }

    [Fact]
    public void Decoding_in_place_finds_the_end_of_any_runs_of_parts()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var parts = new List<PartSummary>();
            for (int runs = random.Next(8); runs > 0; runs--)
            {
                long size = 1L << (7 * random.Next(7));
                string? checksum = random.Next(3) == 0 ? null : new string('c', 44 * random.Next(5));
                parts.AddRange(Enumerable.Range(parts.Count + 1, random.Next(60))
                    .Select(number => new PartSummary(number, size + random.Next(9), checksum)));
            }

            var read = StoredValues.Version(VersionCodec.Encode(Version(parts: 0) with { Parts = parts }));
            read.Parts.SequenceEqual(parts).ShouldBeTrue($"seed {seed}");
        }
    }

    [Fact]
    public void Decoding_in_place_refuses_every_prefix()
    {
        PartSummary[] parts = [new(1, 0, null), new(200, 1L << 32, new string('c', 200)), new(10_000, 1, "")];
        byte[] stored = VersionCodec.Encode(Version(parts: 0) with { Parts = parts });
        StoredValues.Version(stored).Parts.ShouldBe(parts);
        for (int length = 0; length < stored.Length; length++)
        {
            VersionCodec.TryDecodeInPlace(stored.AsMemory(0, length), out _).ShouldBeFalse();
        }
    }

    /// <summary>Measured in memory, which grows with every version that is stepped over.</summary>
    [Fact]
    public async Task Deleting_versions_as_they_are_listed_costs_the_same_for_each()
    {
        await DeleteAsync(100);
        long few = await DeleteAsync(1000);
        long many = await DeleteAsync(4000);
        many.ShouldBeLessThan(6 * few);
    }

    private static async Task<long> DeleteAsync(int versions)
    {
        var machine = new ShardMachine(new MemoryShardState(isDurable: true), new BucketCache());
        var samples = new MetadataSamples(1);
        var key = MetadataSamples.Key("k");
        var numbers = new List<ulong>();
        for (int i = 0; i < versions; i++)
        {
            var put = new CommitObjectCommand(
                OwningKey.Id, key, samples.Version(), default, VersioningMode.Enabled);
            numbers.Add((await ApplyAsync(machine, i + 1, put))[0].Version!.Number);
        }

        numbers.Reverse();
        Command[] deletes = [.. numbers.Select(number =>
            new DeleteVersionCommand(OwningKey.Id, key, new VersionRef(number), default))];
        long before = GC.GetAllocatedBytesForCurrentThread();
        var outcomes = await ApplyAsync(machine, versions + 1, deletes);
        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        outcomes.ShouldAllBe(outcome => outcome.Error == MetadataError.None);
        return allocated;
    }

    private static ValueTask<CommandOutcome[]> ApplyAsync(
        ShardMachine machine, long index, params Command[] commands)
    {
        byte[] batch = BatchCodec.Encode([.. commands.Select(c => (ReadOnlyMemory<byte>)CommandCodec.Encode(c))]);
        return machine.ApplyAsync(index, batch, default);
    }

    internal static ObjectVersion Version(int parts) => new MetadataSamples(1).FullVersion(OwningKey) with
    {
        Parts =
        [
            .. Enumerable.Range(1, parts).Select(n => new PartSummary(n, 8 << 20, n % 3 == 0 ? null : "AAAAAA==")),
        ],
    };
}
