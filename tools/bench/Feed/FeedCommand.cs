using System.CommandLine;
using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;
using Ambry.Bench.S3;

namespace Ambry.Bench.Feed;

/// <summary>`bench feed`: the cost of the change feed, its readers, and its completeness under failovers.</summary>
internal static class FeedCommand
{
    private static readonly Option<string> Dir = BenchOptions.Dir();
    private static readonly Option<bool> Quick = BenchOptions.Quick();
    private static readonly Option<string?> Binary = BenchOptions.Binary();
    private static readonly Option<string[]> Only = BenchOptions.Only(["put", "read", "raft"]);
    private static readonly Option<int> Rounds = BenchOptions.Rounds(5);

    private static readonly Option<int> Changes = new("--changes")
    {
        Description = "Puts, overwrites and deletes of the case 'raft'. Too few cause no snapshot, which fails it.",
        DefaultValueFactory = _ => 1_000_000,
    };

    public static Command Create()
    {
        var command = new Command("feed", "The change feed: its cost, readers and failovers. 'put' needs wrk.")
        {
            Dir, Quick, Binary, Only, Rounds, Changes,
        };
        command.SetAction(RunAsync);
        return command;
    }

    /// <summary>A fault is an exception, which the command line turns into the exit code 1.</summary>
    private static async Task RunAsync(ParseResult parsed, CancellationToken token)
    {
        bool quick = parsed.GetValue(Quick);
        var length = TimeSpan.FromSeconds(quick ? 1 : 5);
        var context = new S3Context(
            Path.GetFullPath(parsed.GetValue(Binary) ?? SingleNode.BinaryOf(".")),
            Path.GetFullPath(Path.Combine(parsed.GetValue(Dir)!, $"bench-feed-{Environment.ProcessId}")),
            quick ? 1 : parsed.GetValue(Rounds),
            length,
            length,
            Keys: quick ? 2_000 : 100_000,
            new Report())
        {
            WarmUp = 2 * length,
        };
        IS3Case[] cases =
            [new FeedPutCase(), new FeedReadCase(), new FeedRaftCase(quick ? 200_000 : parsed.GetValue(Changes))];
        string[] only = parsed.GetValue(Only) ?? [];
        Directory.CreateDirectory(context.Folder);
        try
        {
            context.Report.Note(Machine.Describe(context.Folder));
            foreach (var one in cases.Where(one => only.Length == 0 || only.Contains(one.Name)))
            {
                Console.Error.WriteLine($"{one.Name}:");
                await one.RunAsync(context, token);
            }

            context.Report.Print(Console.Out);
        }
        finally
        {
            Directory.Delete(context.Folder, recursive: true);
        }
    }
}
