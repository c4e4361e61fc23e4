using System.Text.RegularExpressions;
using Ambry.Import.Sources;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Import;

public sealed class KeyPatternsTests
{
    [Fact]
    public void The_patterns_of_any_part_of_a_listing_match_its_keys_and_no_folder()
    {
        for (int seed = 0; seed < 100; seed++)
        {
            var random = new Random(seed);
            string[] written = [.. Enumerable.Range(0, 40).Select(_ => string.Join(
                '/', Enumerable.Range(0, random.Next(1, 4)).Select(_ => random.GetString("ab-0", random.Next(1, 4)))))];
            var listed = new SortedSet<string>(
                written.Where(key => !FoldersOf(key).Any(written.Contains)), StringComparer.Ordinal);
            foreach (string[] keys in listed.Chunk(15))
            {
                var any = new Regex($"^({string.Join('|', KeyPatterns.Cover(keys)).Replace("*", "[^/]*")})$");

                keys.Where(key => !any.IsMatch(key)).ShouldBeEmpty($"seed {seed}");
                listed.SelectMany(FoldersOf).Where(folder => any.IsMatch(folder)).ShouldBeEmpty($"seed {seed}");
            }
        }
    }

    [Fact]
    public void A_uniform_tree_needs_few_patterns() =>
        KeyPatterns.Cover([.. Enumerable.Range(0, 10_000).Select(n => $"blobs/{n:0000}/data")]).Count()
            .ShouldBeLessThan(10);

    private static IEnumerable<string> FoldersOf(string key) =>
        key.Index().Where(at => at.Item == '/').Select(at => key[..at.Index]);
}
