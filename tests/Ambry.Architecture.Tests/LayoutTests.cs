using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Ambry.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Architecture.Tests;

public sealed class LayoutTests
{
    [Fact]
    public void Every_project_of_the_product_is_in_the_table()
    {
        var folders = Directory.EnumerateDirectories(Path.Combine(Repository.Root, "src")).Select(Path.GetFileName);

        folders.ShouldBe(ProjectTable.Rows.Select(row => "Ambry." + row.Name), ignoreOrder: true);
    }

    [Fact]
    public void The_table_has_no_circles()
    {
        var seen = new HashSet<string>();
        foreach (var row in ProjectTable.Rows)
        {
            row.References.ShouldAllBe(reference => seen.Contains(reference), row.Name);
            seen.Add(row.Name);
        }
    }

    [Fact]
    public void The_drawing_shows_each_project_once_and_no_reference_points_upwards()
    {
        string page = File.ReadAllText(Path.Combine(Repository.Root, "docs", "architecture.md"));
        var depths = (
            from layer in page[page.IndexOf('┌')..page.IndexOf('└')].Split('├').Index()
            from line in layer.Item.Split('\n')
            where line.StartsWith('│')
            from name in line.Split('│')[2].Split(' ', StringSplitOptions.RemoveEmptyEntries)
            where !name.EndsWith(':')
            select (name, layer.Index)).ToDictionary();

        depths.Keys.ShouldBe(ProjectTable.Rows.Select(row => row.Name), ignoreOrder: true);
        foreach (var row in ProjectTable.Rows)
        {
            row.References.ShouldAllBe(reference => depths[reference] >= depths[row.Name], row.Name);
        }
    }

    [Fact]
    public void Project_files_reference_only_what_the_table_allows()
    {
        var faults = new List<string>();
        foreach (var row in ProjectTable.Rows)
        {
            var project = Load(row);
            faults.AddRange(project.ProjectReferences.Except(row.References).Select(name => $"{row.Name} -> {name}"));
            faults.AddRange(project.PackageReferences
                .Where(package => !ProjectTable.Allows(row.Packages, package))
                .Select(package => $"{row.Name} -> package {package}"));
            faults.AddRange(project.FrameworkReferences
                .Where(_ => !row.UsesAspNet)
                .Select(framework => $"{row.Name} -> framework {framework}"));
        }

        faults.ShouldBeEmpty();
    }

    [Fact]
    public void The_operators_tool_references_what_reads_files_and_nothing_that_runs_a_node() =>
        ProjectFile.Load(Path.Combine(Repository.Root, "tools", "ambryctl", "ambryctl.csproj"))
            .ProjectReferences.ShouldBeSubsetOf(ProjectTable.ControlReferences);

    [Fact]
    public void Project_files_carry_no_versions() =>
        Repository.ProjectFiles()
            .Select(ProjectFile.Load)
            .SelectMany(project => project.OwnVersions.Select(package => $"{project.Path}: {package}"))
            .ShouldBeEmpty();

    [Fact]
    public void Built_assemblies_reference_only_what_the_table_allows()
    {
        var faults = new List<string>();
        foreach (var row in ProjectTable.Rows)
        {
            foreach (var reference in Assembly.Load(row.AssemblyName).GetReferencedAssemblies())
            {
                if (!MayReference(row, reference.Name!))
                {
                    faults.Add($"{row.AssemblyName} -> {reference.Name}");
                }
            }
        }

        faults.ShouldBeEmpty();
    }

    [Fact]
    public void Packages_stay_out_of_public_signatures()
    {
        var faults = new List<string>();
        foreach (var row in ProjectTable.Rows)
        {
            foreach (var (member, assembly) in PublicSignatures.Of(Assembly.Load(row.AssemblyName)))
            {
                // A type of a package in a signature would let the package out to every caller.
                if (!IsPlatform(assembly) && !IsProject(row, assembly))
                {
                    faults.Add($"{member} shows a type of {assembly}");
                }
            }
        }

        faults.ShouldBeEmpty();
    }

    [Fact]
    public void The_gateway_uses_the_metadata_records_but_not_the_store()
    {
        using var image = new PEReader(File.OpenRead(Assembly.Load("Ambry.Gateway").Location));
        var reader = image.GetMetadataReader();
        var used = reader.TypeReferences.Select(reader.GetTypeReference)
            .Select(type => $"{reader.GetString(type.Namespace)}.{reader.GetString(type.Name)}")
            .Select(typeof(IMetadataStore).Assembly.GetType)
            .OfType<Type>()
            .ToList();

        used.ShouldContain(typeof(ObjectVersion));
        used.Where(type => type.IsInterface || type.IsAssignableTo(typeof(IMetadataStore))).ShouldBeEmpty();
    }

    [Fact]
    public void The_entry_point_stays_short() =>
        File.ReadAllLines(Path.Combine(Repository.Root, "src", "Ambry.Host", "Program.cs")).Length.ShouldBeLessThan(60);

    private static ProjectFile Load(ProjectRow row) =>
        ProjectFile.Load(Path.Combine(Repository.Root, "src", "Ambry." + row.Name, $"Ambry.{row.Name}.csproj"));

    private static bool MayReference(ProjectRow row, string assembly) => assembly switch
    {
        "System.IO.Hashing" or "System.CommandLine" or "LiteDB" or "Polly.Core" or "MessagePack"
            or "Konscious.Security.Cryptography.Argon2" or "DnsClient" or "System.DirectoryServices.Protocols"
            or "BouncyCastle.Cryptography" =>
            ProjectTable.Allows(row.Packages, assembly),

        // Everyone else is handed a peer client, and the simulator hands out one without a network. The host opens the
        // sockets of its HTTP listeners.
        "System.Net.Sockets" => row.Name is "Network" or "Host",
        _ when ProjectTable.Allows(["DotNext*", "Markdig", "Microsoft.IdentityModel.*", "YamlDotNet"], assembly) =>
            ProjectTable.Allows(row.Packages, assembly),
        _ when assembly.StartsWith("OpenTelemetry", StringComparison.Ordinal) =>
            ProjectTable.Allows(row.Packages, assembly),
        _ when assembly.StartsWith("Microsoft.AspNetCore", StringComparison.Ordinal) =>
            row.UsesAspNet || ProjectTable.Allows(row.Packages, assembly),
        _ when assembly.StartsWith("Microsoft.Extensions", StringComparison.Ordinal) =>
            row.UsesAspNet
            || ProjectTable.CommonAssemblies.Contains(assembly)
            || ProjectTable.Allows(row.Packages, assembly),
        _ => IsPlatform(assembly) || IsProject(row, assembly)
            || (row.Name is "Feed.Brokers" or "Columnar" && ProjectTable.Allows(row.Packages, assembly)),
    };

    private static bool IsProject(ProjectRow row, string assembly) =>
        assembly == row.AssemblyName
        || ProjectTable.Rows.Any(other => other.AssemblyName == assembly && row.References.Contains(other.Name));

    private static bool IsPlatform(string assembly) =>
        assembly is "netstandard" or "mscorlib"
        || assembly.StartsWith("Microsoft.Extensions.", StringComparison.Ordinal)
        || assembly.StartsWith("Microsoft.AspNetCore", StringComparison.Ordinal)
        || assembly.StartsWith("Microsoft.Net.Http", StringComparison.Ordinal)
        || assembly == "Microsoft.Win32.Primitives"
        || (assembly.StartsWith("System.", StringComparison.Ordinal)
            && assembly is not ("System.CommandLine" or "System.IO.Hashing"));
}
