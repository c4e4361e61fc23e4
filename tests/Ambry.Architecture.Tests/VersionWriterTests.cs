using Shouldly;
using Xunit;

namespace Ambry.Architecture.Tests;

public sealed class VersionWriterTests
{
    /// <summary>The write set refuses the rows of versions in its other methods; see WriteSetTests.</summary>
    [Fact]
    public void Only_the_version_chain_writes_the_rows_of_versions() => Repository.CodeFiles()
        .Where(file => Repository.Relative(file).StartsWith("src/", StringComparison.Ordinal))
        .Where(file => File.ReadAllText(file).Contains(".ChangeVersionRow", StringComparison.Ordinal))
        .Select(Path.GetFileName)
        .ShouldBe(["VersionChain.cs"]);
}
