using Xunit;

namespace Planted;

/// <summary>A test fails while the folder PLANTED has a file with its name.</summary>
public sealed class PlantedTests
{
    [Fact]
    public void FailsOnce() => Assert.False(Take("once"));

    [Fact]
    public void Crash()
    {
        if (Take("crash"))
        {
            Environment.Exit(1);
        }
    }

    [Fact(Skip = "It is planted.")]
    public void Skipped() => Assert.Fail("A skipped test ran.");

    private static string PathOf(string name) => Path.Combine(Environment.GetEnvironmentVariable("PLANTED")!, name);

    /// <summary>Removes the file, so that a second run of the test passes.</summary>
    private static bool Take(string name)
    {
        bool exists = File.Exists(PathOf(name));
        File.Delete(PathOf(name));
        return exists;
    }

    public sealed class Nested
    {
        [Fact]
        public void Fails() => Assert.False(File.Exists(PathOf("nested")));
    }
}
