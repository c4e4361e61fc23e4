using System.CommandLine;
using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;

namespace Ambry.Bench.Listings;

/// <summary>`bench listings`: the cost of many parts, versions and delete markers.</summary>
internal static class ListingsCommand
{
    private static readonly Dictionary<string, Func<ListingsContext, CancellationToken, Task>> Cases = new()
    {
        [PartsCase.Name] = PartsCase.RunAsync,
        [VersionsCase.Name] = VersionsCase.RunAsync,
        [MarkersCase.Name] = MarkersCase.RunAsync,
    };

    private static readonly Option<string> Dir = BenchOptions.Dir();
    private static readonly Option<bool> Quick = BenchOptions.Quick();
    private static readonly Option<string[]> Only = BenchOptions.Only(Cases.Keys);
    private static readonly Option<string?> Binary = BenchOptions.Binary();

    public static Command Create()
    {
        var command = new Command("listings", "Listings and deletes among many parts, versions and delete markers.")
        {
            Dir, Quick, Only, Binary,
        };
        command.SetAction(async (parsed, token) =>
        {
            var context = new ListingsContext(
                Path.GetFullPath(parsed.GetValue(Binary) ?? SingleNode.BinaryOf(".")),
                Path.GetFullPath(Path.Combine(parsed.GetValue(Dir)!, $"bench-listings-{Environment.ProcessId}")),
                parsed.GetValue(Quick),
                new Report());
            Directory.CreateDirectory(context.Folder);
            context.Report.Note(Machine.Describe(context.Folder));
            foreach (string name in parsed.GetValue(Only) is { Length: > 0 } only ? only : [.. Cases.Keys])
            {
                Console.Error.WriteLine(name);
                await Cases[name](context, token);
            }

            context.Report.Print(Console.Out);
            return 0;
        });
        return command;
    }
}
