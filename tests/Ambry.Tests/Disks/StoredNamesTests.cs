using Ambry.Disks;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Disks;

/// <summary>The suite `import` has a mount that ignores case.</summary>
public sealed class StoredNamesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-names-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("private", "PRIVATE")]
    [InlineData("private", "private.")]
    [InlineData("private", "private ")]
    [InlineData("private", "private::$DATA")]
    [InlineData("private", @"public\..\private")]
    [InlineData("private", @"..\..\outside.txt")]
    [InlineData("private notes~", "PRIVAT~1")]
    [InlineData("caf\u00E9", "cafe\u0301")]
    public void Only_the_stored_spelling_names_a_file(string stored, string alias)
    {
        File.WriteAllText(Path.Join(_folder, stored), "");
        var names = new StoredNames();

        (names.IsStored(_folder, stored), names.IsStored(_folder, alias)).ShouldBe((true, false));
    }

    [Fact]
    public void A_file_that_is_newer_than_the_cache_is_found()
    {
        var names = new StoredNames();
        foreach (string name in Enumerable.Range(0, 100).Select(number => $".é{number}"))
        {
            File.WriteAllText(Path.Join(_folder, name), "");
            names.IsStored(_folder, name).ShouldBeTrue(name);
        }
    }
}
