#:property PublishAot=false

// Writes sbom.cdx.json (CycloneDX) and THIRD-PARTY-NOTICES.txt into a published folder. The components come from its
// deps.json files, so they are exactly what is shipped, the runtime included. The console embeds three libraries for
// browsers, whose versions come from Directory.Packages.props. The folder LICENSES has the text of every licence that
// permits distribution in an Apache-2.0 product, and embedded.json, the libraries that are compiled into a package.
// librdkafka names their versions in mklove/modules and in its changelog.
//
//   dotnet run --file bom.cs -- FOLDER VERSION PACKAGE-CACHE PACKAGES-PROPS LICENSES [PACKAGE-THAT-IS-LEFT-OUT]...
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Xml.Linq;

(string folder, string version, string cache, string licenses) = (args[0], args[1], args[2], args[4]);
var options = new JsonSerializerOptions(JsonSerializerDefaults.Web) { WriteIndented = true };
var terms = Directory.GetFiles(licenses, "*.txt").ToDictionary(file => Path.GetFileName(file)[..^4], File.ReadAllText);
var embedded = JsonSerializer.Deserialize<Dictionary<string, Package[]>>(
    File.ReadAllText(Path.Combine(licenses, "embedded.json")), options)!
    .Where(one => !args[5..].Contains(one.Key.Split(' ')[0])).ToDictionary();
string VersionOf(string library) => XElement.Load(args[3]).Descendants(library + "Version").Single().Value;
Package[] packages =
[
    .. Directory.GetFiles(folder, "*.deps.json")
        .SelectMany(file => JsonNode.Parse(File.ReadAllText(file))!["libraries"]!.AsObject())
        .Where(library => (string?)library.Value!["type"] is "package" or "runtimepack")
        .Select(library => library.Key.Replace("runtimepack.", "", StringComparison.Ordinal))
        .Where(path => !args[5..].Contains(path.Split('/')[0]))
        .Distinct()
        .Order(StringComparer.Ordinal)
        .Select(path => Package.Read(Path.Combine(cache, path.ToLowerInvariant()))),
    new("bootstrap", VersionOf("Bootstrap"), "MIT", "Copyright The Bootstrap Authors", "npm"),
    new("plotly.js", VersionOf("Plotly"), "MIT", "Copyright Plotly, Inc.", "npm"),
    new(
        "@fortawesome/fontawesome-free",
        VersionOf("FontAwesome"),
        "OFL-1.1 AND MIT",
        "Copyright Fonticons, Inc. (https://fontawesome.com), with Reserved Font Name: \"Font Awesome\"",
        "npm"),
];

packages = [.. packages, .. embedded.Values.SelectMany(inner => inner)];
string[] faults =
[
    .. packages.Where(one => one.ChooseLicenses(terms.ContainsKey) is null).Select(one =>
        $"{one.Id} has no text for its licence '{one.License}'. Review it, then add the text to {licenses}."),
    .. embedded.Keys.Except(packages.Select(one => one.Title)).Select(title =>
        $"embedded.json describes {title}, which is not shipped. List the libraries in the shipped version."),
];
if (faults is not [])
{
    Console.Error.WriteLine(string.Join('\n', faults));
    return 1;
}

// The SDK chooses the runtime. Microsoft's libraries are released with it, so they show whether a newer one exists.
Version? ReleaseOf(string prefix) =>
    packages.Where(one => one.Id.StartsWith(prefix, StringComparison.Ordinal)).Max(one => new Version(one.Version));
if (ReleaseOf("Microsoft.NETCore.App.") is { } runtime && ReleaseOf("System.IO.Hashing") is { } newest
    && runtime < newest)
{
    Console.Error.WriteLine($"warning: the runtime is {runtime}, but {newest} exists. Update the SDK for a release.");
}

var bom = new
{
    BomFormat = "CycloneDX",
    SpecVersion = "1.6",
    Version = 1,
    Metadata = new { Component = Package.Describe("application", "Ambry.S3", version, "Apache-2.0") },
    Components = packages.Select(package => package.Describe()),
};
File.WriteAllText(Path.Combine(folder, "sbom.cdx.json"), JsonSerializer.Serialize(bom, options) + "\n");

var notices = new StringBuilder(
    "Ambry.S3 includes these components, each with the SPDX id of its licence (https://spdx.org/licenses).\n\n");
notices.AppendJoin("", packages.Select(one => $"{one.Title}\n  {one.License}\n  {one.Copyright}\n"));
var texts = packages.SelectMany(
    one => one.ChooseLicenses(terms.ContainsKey)!.Select(id => $"{id}\n\n{terms[id]}").Concat(one.Texts),
    (one, text) => (one.Id, text));
foreach (var same in texts.GroupBy(one => one.text))
{
    notices.Append($"\n{new string('=', 80)}\n{string.Join('\n', same.Select(one => one.Id).Distinct())}\n\n");
    notices.AppendLine(same.Key.ReplaceLineEndings("\n").Trim());
}

File.WriteAllText(Path.Combine(folder, "THIRD-PARTY-NOTICES.txt"), notices.ToString());
return 0;

/// <param name="License">An SPDX expression; empty if the package gives none.</param>
/// <param name="Cpe">The vendor and product by which vulnerability databases know a library of no registry.</param>
internal sealed record Package(
    string Id, string Version, string License, string Copyright, string Type = "nuget", string? Cpe = null)
{
    /// <summary>The licence and notice files in the package.</summary>
    public string[] Texts { get; init; } = [];

    public string Title => $"{Id} {Version}";

    public static Package Read(string folder)
    {
        var metadata = XElement.Load(Directory.GetFiles(folder, "*.nuspec").Single()).Elements().First();
        XElement? Find(string name) => metadata.Element(metadata.Name.Namespace + name);

        var anyCase = new EnumerationOptions { MatchCasing = MatchCasing.CaseInsensitive };
        string[] patterns = ["licen?e*", "*notice*"];
        return new Package(
            Find("id")!.Value,
            Find("version")!.Value,
            (string?)Find("license")?.Attribute("type") == "expression" ? Find("license")!.Value
                : ReviewedLicenseOf(Find("id")!.Value),
            Find("copyright")?.Value ?? $"Copyright {Find("authors")!.Value}")
        {
            Texts = [.. patterns.SelectMany(name => Directory.GetFiles(folder, name, anyCase))
                .Order(StringComparer.Ordinal).Select(File.ReadAllText)],
        };
    }

    public static JsonObject Describe(string type, string name, string version, string license) => new()
    {
        ["type"] = type,
        ["name"] = name,
        ["version"] = version,
        ["licenses"] = new JsonArray(new JsonObject { ["expression"] = license }),
    };

    /// <summary>The licences of the first alternative whose texts are all there; null if there is none.</summary>
    public string[]? ChooseLicenses(Func<string, bool> hasText) =>
        License.Split(" OR ").Select(choice => choice.Split(" AND ")).FirstOrDefault(ids => ids.All(hasText));

    public JsonObject Describe()
    {
        JsonObject component = Describe("library", Id, Version, License);
        component["purl"] = $"pkg:{Type}/{Id.Replace("@", "%40", StringComparison.Ordinal)}@{Version}";
        component["copyright"] = Copyright;
        if (Cpe is not null)
        {
            component["cpe"] = $"cpe:2.3:a:{Cpe}:{Version}:*:*:*:*:*:*:*";
        }

        return component;
    }

    /// <summary>For the packages that give their licence only as a text or a link.</summary>
    private static string ReviewedLicenseOf(string id) => id switch
    {
        "MQTTnet" or "K4os.Compression.LZ4" => "MIT",
        "librdkafka.redist" => "BSD-2-Clause AND BSD-3-Clause AND MIT AND Apache-2.0 AND Zlib",
        _ => "",
    };
}
