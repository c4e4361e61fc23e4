using Ambry.S3.Embedded;
using PublicApiGenerator;
using Shouldly;
using Xunit;

namespace Ambry.Architecture.Tests;

public sealed class EmbeddedPackageTests
{
    private static readonly string Folder = Path.Combine(Repository.Root, "src", "Ambry.S3.Embedded");

    /// <summary>No switch regenerates the listing: a changed line breaks the programs of users.</summary>
    [Fact]
    public void The_public_api_is_the_committed_listing()
    {
        var options = new ApiGeneratorOptions { IncludeAssemblyAttributes = false, DenyNamespacePrefixes = [] };

        typeof(AmbryServer).Assembly.GeneratePublicApi(options).Trim()
            .ShouldBe(File.ReadAllText(Path.Combine(Folder, "PublicApi.txt")).Trim());
    }

    /// <summary>Tests that reference the projects would not notice a missing dependency of the package.</summary>
    [Fact]
    public void The_package_depends_on_the_packages_of_the_assemblies_that_it_carries()
    {
        var needed = Directory.GetDirectories(Path.Combine(Repository.Root, "src"))
            .Where(folder => Path.GetFileName(folder) is not ("Ambry.Host" or "Ambry.S3.Embedded"))
            .SelectMany(PackagesOf)
            .Except(ProjectTable.CommonPackages);

        PackagesOf(Folder).ShouldBe(needed, ignoreOrder: true);
    }

    private static IEnumerable<string> PackagesOf(string folder) =>
        ProjectFile.Load(Directory.GetFiles(folder, "*.csproj").Single()).PackageReferences;
}
