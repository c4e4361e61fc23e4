using Ambry.Import.Copying;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Tests.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Import;

public sealed class KeyStateTests
{
    /// <summary>S3 lists whole seconds, and dates a multipart object by the start of its upload.</summary>
    [Fact]
    public void Numbers_follow_the_sources_order_whatever_its_times_and_wherever_earlier_runs_stopped()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            List<SourceVersion> source = [];
            List<ObjectVersion> local = [];
            for (int run = 0; run < 4; run++)
            {
                source.InsertRange(
                    0, Enumerable.Range(0, random.Next(1, 5)).Select(n => Version(random, $"{run}.{n}")));
                var state = new KeyState(source, local);
                ulong[] numbers = state.AssignNumbers();

                numbers.ShouldAllBe(number => number > VersionOrder.ImportedFrom, $"seed {seed}");
                numbers.SequenceEqual(numbers.Distinct().OrderDescending()).ShouldBeTrue($"seed {seed}");
                local.AddRange(source.Zip(numbers).Where(pair => !state.HasArrived(pair.First))
                    .Select(pair => pair.First.ToListed("owner") with { Number = pair.Second }));
                local.Select(version => version.Number).ShouldBeUnique($"seed {seed}");
                source.RemoveAt(random.Next(source.Count));
            }
        }
    }

    [Fact]
    public void A_version_between_two_neighbouring_numbers_gets_none()
    {
        SourceVersion[] source = [.. "cba".Select(id => Version(new Random(1), $"{id}"))];
        ObjectVersion[] local =
        [
            source[0].ToListed("owner") with { Number = VersionOrder.ImportedFrom + 8 },
            source[2].ToListed("owner") with { Number = VersionOrder.ImportedFrom + 7 },
        ];

        new KeyState(source, local).AssignNumbers()[1].ShouldBe(0UL);
    }

    private static SourceVersion Version(Random random, string id) =>
        new(MetadataSamples.Key("key"), id, 1, "etag", MetadataSamples.Time.AddSeconds(random.Next(3)));
}
