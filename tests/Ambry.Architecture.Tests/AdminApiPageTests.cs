using System.Text;
using Ambry.Admin.Api;
using Microsoft.OpenApi;
using Microsoft.OpenApi.Reader;
using Shouldly;
using Xunit;

namespace Ambry.Architecture.Tests;

/// <summary>AMBRY_UPDATE_DOCS=1 writes the table and the OpenAPI document anew.</summary>
public sealed class AdminApiPageTests
{
    /// <summary>The table runs from here to the end of the page.</summary>
    private const string Marker = "<!-- Generated from the declarations in src/Ambry.Admin.Api. -->\n";

    private static readonly string Folder = Path.Combine(Repository.Root, "docs", "operations");

    [Fact]
    public async Task The_table_lists_the_declared_operations()
    {
        string page = await File.ReadAllTextAsync(Path.Combine(Folder, "admin-api.md"));
        var table = new StringBuilder("\n| Request | Purpose | Needs | Action |\n|---|---|---|---|\n");
        foreach ((_, _, AdminOperation operation) in AdminCatalog.All)
        {
            string query = string.Join('&', operation.Fields
                .Where(field => field.Place == FieldPlace.Query).Select(field => $"{field.Field.Name}="));
            string link = operation.Page is { } more ? $" [More]({more})" : "";
            table.Append($"| `{operation}{(query.Length == 0 ? "" : "?")}{query}` | {operation.Summary}{link} ")
                .Append($"| {operation.Action.Right.ToString().ToLowerInvariant()} | `{operation.Action.Name}` |\n");
        }

        page.ShouldContain(Marker);
        await ShouldHoldAsync("admin-api.md", page[..page.IndexOf(Marker, StringComparison.Ordinal)] + Marker + table);
    }

    [Fact]
    public Task The_committed_document_is_the_served_one() =>
        ShouldHoldAsync("admin-api.openapi.json", OpenApiWriter.Render());

    [Fact]
    public void An_OpenApi_reader_finds_every_operation_and_its_fields()
    {
        ReadResult read = OpenApiDocument.Parse(OpenApiWriter.Render(), "json");

        read.Diagnostic!.Errors.Concat(read.Diagnostic.Warnings).Select(fault => $"{fault}").ShouldBeEmpty();
        OpenApiPaths paths = read.Document!.Paths;
        paths.SelectMany(path => path.Value.Operations!.Keys.Select(method => $"{method} {path.Key}"))
            .ShouldBe(AdminCatalog.All.Select(entry => $"{entry.Operation}"), ignoreOrder: true);

        OpenApiOperation setQuota = paths["/buckets/{name}/quota"].Operations![HttpMethod.Post];
        setQuota.Parameters!.Select(parameter => $"{parameter.In} {parameter.Name}").ShouldBe(["Path name"]);
        IOpenApiSchema limits = setQuota.RequestBody!.Content!["application/json"].Schema!;
        limits.Properties!.Keys.ShouldBe(["bytes", "objects"]);
        (limits.Required?.Count ?? 0).ShouldBe(0);

        var usage = paths["/usage"].Operations![HttpMethod.Get].Responses!["2XX"].Content!["application/json"].Schema!;
        usage.Properties!["owners"].Items!.Properties!["quota"].Properties!["bytes"].Type
            .ShouldBe(JsonSchemaType.Integer | JsonSchemaType.Null);
    }

    /// <summary>The schema exporter points to a repeated type by a path that means nothing in the document.</summary>
    [Fact]
    public void Every_reference_names_a_component() => OpenApiWriter.Render().Split('\n')
        .Where(line => line.Contains("\"$ref\"", StringComparison.Ordinal))
        .ShouldAllBe(line => line.Contains("#/components/schemas/", StringComparison.Ordinal));

    private static async Task ShouldHoldAsync(string name, string rendered)
    {
        string path = Path.Combine(Folder, name);
        if (Environment.GetEnvironmentVariable("AMBRY_UPDATE_DOCS") == "1")
        {
            await File.WriteAllTextAsync(path, rendered);
        }

        (await File.ReadAllTextAsync(path)).ShouldBe(rendered);
    }
}
