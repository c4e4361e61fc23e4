using System.Reflection;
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
        // Only the flags of the executable load System.CommandLine. The package lacks the brokers, so that it has
        // no native dependency. It starts no import, and MessagePack's version must stay its user's choice.
        var needed = Directory.GetDirectories(Path.Combine(Repository.Root, "src"))
            .Where(folder =>
                Path.GetFileName(folder) is not ("Ambry.Host" or "Ambry.S3.Embedded" or "Ambry.Feed.Brokers"))
            .Where(folder => Path.GetFileName(folder) != "Ambry.Columnar")
            .SelectMany(PackagesOf)
            .Except([.. ProjectTable.CommonPackages, "System.CommandLine", "MessagePack"]);

        PackagesOf(Folder).ShouldBe(needed, ignoreOrder: true);
    }

    /// <summary>A package of the executable can raise the version, but users of the library do not get it.</summary>
    [Fact]
    public void The_host_needs_no_newer_platform_assembly_than_the_runtime_has() =>
        Assembly.Load("ambry").GetReferencedAssemblies()
            .Where(name => name.Version!.Major > Environment.Version.Major)
            .Select(name => name.Name)
            .Where(name => !ProjectTable.Rows.Any(row => ProjectTable.Allows(row.Packages, name!)))
            .ShouldBeEmpty();

    private static IEnumerable<string> PackagesOf(string folder) =>
        ProjectFile.Load(Directory.GetFiles(folder, "*.csproj").Single()).PackageReferences;
}
