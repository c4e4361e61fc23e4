using System.Text;
using Ambry.WebConsole.Endpoints;
using Shouldly;
using Xunit;

namespace Ambry.Tests.WebConsole;

public sealed class ArchiveNamesTests
{
    [Theory]
    [InlineData("photos/größe 1.jpg", "photos/größe 1.jpg")]
    [InlineData("../x", ".._/x")]
    [InlineData("/etc//x", "_/etc/_/x")]
    [InlineData("C:\\x", "C__x")]
    [InlineData("nul.txt", "_nul.txt")]
    [InlineData("gpj.\u202Eexe", "gpj._exe")]
    [InlineData("content/", "content/_")]
    public void Only_an_unsafe_name_changes(string key, string path) => new ArchiveNames().Add(key).ShouldBe(path);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Every_key_gets_a_file_of_its_own_inside_the_folder(int seed)
    {
        string[] pieces = ["/", "/", "..", ".", "a", "A", "\\", "_", " ", " (2)", new('é', 130)];
        var (random, names) = (new Random(seed), new ArchiveNames());

        string[] paths =
        [
            .. Enumerable.Range(0, 3_000)
                .Select(_ => names.Add(string.Concat(random.GetItems(pieces, random.Next(6)))).ToUpperInvariant()),
        ];

        paths.Distinct().Count().ShouldBe(paths.Length);
        paths.Intersect(paths.Select(Path.GetDirectoryName)).ShouldBeEmpty();
        paths.SelectMany(path => path.Split('/', '\\'))
            .ShouldAllBe(name => name.Trim('.', ' ') != "" && Encoding.UTF8.GetByteCount(name) <= 255);
    }
}
