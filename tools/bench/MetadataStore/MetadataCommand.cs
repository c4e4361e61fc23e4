using System.CommandLine;
using Ambry.Bench.Engine;

namespace Ambry.Bench.MetadataStore;

/// <summary>`bench mapping`: measures the metadata store against its targets.</summary>
internal static class MetadataCommand
{
    private static readonly IMetadataCase[] Cases =
    [
        new CommandsCase("commands", SingleMember.OpenHostAsync),
        new CommandsCase("commands-3", ThreeMembers.OpenHostAsync),
        new LookupsCase(),
        new ListCase("list", context => [context.Quick ? 2_000 : 10_000, context.Keys]),
        new StallCase(),
        new StartupCase(),
        new ScatteredCase(),
        new HeapCase(),
        new PlacementCase(),
        new ListCase("list-large", context => [10L * context.Keys]),
    ];

    private static readonly Option<string> Dir = BenchOptions.Dir();
    private static readonly Option<bool> Quick = BenchOptions.Quick();
    private static readonly Option<string[]> Only = BenchOptions.Only(Cases.Select(one => one.Name));
    private static readonly Option<int> Rounds = BenchOptions.Rounds(3);

    private static readonly Option<int> Keys = new("--keys")
    {
        Description = "Names in the metadata store; list-large and scattered have 10 times as many, heap 40 times.",
        DefaultValueFactory = _ => 1_000_000,
    };

    private static readonly Option<int> Shards = new("--shards")
    {
        Description = "Shards of the metadata store.",
        DefaultValueFactory = _ => 4,
    };

    private static readonly Option<string?> Json = new("--json")
    {
        Description = "A file for the figures with all their samples.",
    };

    public static Command Create()
    {
        var command = new Command("mapping", "The metadata store alone: figures, targets, met or not.")
        {
            Dir, Quick, Only, Rounds, Keys, Shards, Json,
        };
        command.SetAction(async (parsed, token) =>
        {
            string[] only = parsed.GetValue(Only) ?? [];
            var chosen = Cases.Where(one => only.Length == 0 || only.Contains(one.Name)).ToList();
            bool quick = parsed.GetValue(Quick);
            string folder = Path.GetFullPath(
                Path.Combine(parsed.GetValue(Dir)!, $"bench-mapping-{Environment.ProcessId}"));
            var context = new MetadataContext(
                folder,
                quick,
                quick ? 1 : parsed.GetValue(Rounds),
                parsed.GetValue(Shards),
                quick ? 5_000 : parsed.GetValue(Keys),
                new Report(),
                TimeProvider.System);
            return await RunAsync(chosen, context, parsed.GetValue(Json), token);
        });
        return command;
    }

    private static async Task<int> RunAsync(
        List<IMetadataCase> cases, MetadataContext context, string? json, CancellationToken token)
    {
        Directory.CreateDirectory(context.Folder);
        try
        {
            context.Report.Note(Machine.Describe(context.Folder));
            foreach (var one in cases)
            {
                Console.Error.WriteLine($"{one.Name}:");
                await one.RunAsync(context, token);
            }

            context.Report.Note($"Load average at the end: {Machine.Load()}.");
            context.Report.Print(Console.Out);
            if (json is not null)
            {
                await context.Report.WriteJsonAsync(json, token);
            }

            return 0;
        }
        finally
        {
            Directory.Delete(context.Folder, recursive: true);
        }
    }
}
