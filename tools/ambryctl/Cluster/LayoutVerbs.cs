using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;

namespace Ambry.Control.Cluster;

/// <summary>
/// The verbs whose change the servers carry out: `convert`, `replace` and `add`. Each records the change in the map and
/// then watches it. Running one again only watches.
/// </summary>
internal static class LayoutVerbs
{
    private static readonly Argument<uint[]> Partitions = new("PARTITION")
    {
        Description = "The ids of the partitions.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<string> Coding = new("--coding")
    {
        Description = "The code, such as 4+2. By default that of the newest coded partition.",
        HelpName = "K+M",
    };

    private static readonly Option<bool> All = new("--all") { Description = "Every replicated partition." };

    private static readonly Option<bool> Cancel = new("--cancel")
    {
        Description = "Withdraw the conversions that have not begun, and abandon unfinished recodings.",
    };

    private static readonly Option<bool> Pause = new("--pause")
    {
        Description = "Pause the recoding that a disk set does by itself. Retirements go on.",
    };

    private static readonly Option<bool> Resume = new("--resume")
    {
        Description = "Resume that recoding, or allow the first one after an upgrade.",
    };

    private static readonly Option<bool> NoWait = new("--no-wait")
    {
        Description = "Return once the change is recorded; `ambryctl status` shows its progress.",
    };

    private static readonly Argument<string> Old = new("OLD")
    {
        Description = "The node (HOST:PORT) or machine that leaves. If it does not answer, it counts as lost for good.",
    };

    private static readonly Argument<string> New = new("NEW")
    {
        Description = "The node or machine that takes over. It must be running. In a cluster with its own map, add it "
            + "to the map first.",
    };

    private static readonly Argument<string[]> Names = new("NEW")
    {
        Description = "Nodes or machines; by default all that wait.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly (Option<bool> Flag, AdminOperation<NoRequest, LayoutEdit> Call, string Text)[] Switches =
    [
        (Cancel, LayoutApi.CancelConversions,
            "No conversion is queued any more. One that has begun goes on. Recodings are abandoned before a switch."),
        (Pause, LayoutApi.PauseRecoding, "Recoding is paused. Repairs and retirements go on."),
        (Resume, LayoutApi.ResumeRecoding, "Recoding goes on."),
    ];

    public static IEnumerable<Command> Create(ControlStreams io) =>
    [
        Create(
            new Command("convert", "Convert replicated partitions to coded ones, or pause the recoding of a disk set.")
            {
                Partitions, All, Coding, Cancel, Pause, Resume,
            },
            io,
            ConvertAsync),
        Create(
            new Command("replace", "Move all data of a disk or machine to another, and retire the old one.")
            {
                Old, New,
            },
            io,
            ReplaceAsync),
        Create(
            new Command("add", "Use the disks or machines that wait to join a disk set.") { Names }, io, AddAsync),
    ];

    /// <summary>Prints the forecast of a dry run, and then records the change unless only that was asked for.</summary>
    /// <param name="send">Its argument is whether the request is a dry run.</param>
    public static async Task<LayoutEdit> ForecastAndSendAsync(
        ControlStreams io, bool isDryRun, Func<bool, Task<LayoutEdit>> send)
    {
        LayoutEdit edit = await send(true);
        if (edit.Forecast is { } forecast)
        {
            io.Result.Set("forecast", forecast);
            string room = forecast.FitsBytes is { } bytes ? $", and about {Formats.Bytes(bytes)} still fit" : "";
            string work = forecast.BytesToMove > 0
                ? $"This moves about {Formats.Bytes(forecast.BytesToMove)}."
                : "No data moves.";
            await io.Output.WriteLineAsync($"{work} Afterwards {forecast.DescribeTolerance()} may fail{room}.");
            foreach (string node in forecast.Awaited ?? [])
            {
                await io.Output.WriteLineAsync($"warning: the change will wait for {node}, which is not in sync. "
                    + "Bring it back, or unmount it and then retire it, so that it counts as lost.");
            }
        }

        return isDryRun ? edit : await send(false);
    }

    /// <summary>Waits until a disk or machine has left. Fails if another command keeps it.</summary>
    public static async Task<int> WatchDepartureAsync(
        ControlStreams io, AdminTarget target, string name, CancellationToken token)
    {
        string[] nodes = [.. NodeNames.Find(await ReadMapAsync(target, token), name)
            .Select(node => $"{ClusterNodes.IdOf(node)}")];
        var watch = new ProgressWatch(io, target) { FindFailureAsync = FindKeptAsync };
        return await watch.RunAsync(progress => progress.Replacements > 0, token);

        async Task<string?> FindKeptAsync()
        {
            ClusterLayout layout = await ReadMapAsync(target, token);
            DataNodeLayout[] left = [.. nodes.SelectMany(node => NodeNames.Find(layout, node))];
            return left is [] ? null
                : left.Any(node => node.TakesReplicas) ? $"the change was cancelled, and {name} stays in use"
                : $"{name} has not left the map yet; run the command again";
        }
    }

    public static async Task PrintLostAsync(ControlStreams io, LayoutEdit edit)
    {
        io.Result.Append("lost", edit.Lost);
        foreach (string node in edit.Lost)
        {
            await io.Output.WriteLineAsync($"{node} counts as lost; its replicas are restored from the others.");
        }
    }

    public static Task PrintAsync(ControlStreams io, LayoutEdit edit, bool isDryRun)
    {
        io.Result.Set("version", edit.Version);
        io.Result.Set("dryRun", isDryRun);
        return io.Output.WriteLineAsync(
            isDryRun ? "dry run: the change is possible" : $"Version {edit.Version} of the map records the change.");
    }

    private static Command Create(
        Command command,
        ControlStreams io,
        Func<ParseResult, ControlStreams, AdminTarget, CancellationToken, Task<int>> run)
    {
        Option[] common = [AdminTarget.Admin, ClusterOptions.Token, ClusterOptions.DryRun, NoWait];
        foreach (Option option in common)
        {
            command.Options.Add(option);
        }

        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            return await run(parsed, io, target, token);
        });
        return command;
    }

    private static async Task<int> ConvertAsync(
        ParseResult parsed, ControlStreams io, AdminTarget target, CancellationToken token)
    {
        uint[] ids = parsed.GetValue(Partitions) ?? [];
        var switches = Switches.Where(one => parsed.GetValue(one.Flag)).ToList();
        if (switches.Count + (ids.Length > 0 ? 1 : 0) + (parsed.GetValue(All) ? 1 : 0) != 1
            || (switches.Count > 0 && parsed.GetValue(ClusterOptions.DryRun)))
        {
            throw new UsageException("give the ids of partitions, or --all, or only --cancel, --pause or --resume.");
        }

        if (switches is [var (_, operation, outcome)])
        {
            io.Result.Set("version", (await target.CallAsync(operation, new(), token)).Value.Version);
            io.Output.WriteLine(outcome);
            return 0;
        }

        var faults = new Faults();
        string? code = PartitionOptions.ReadCode(parsed.GetValue(Coding), faults)?.ToString();
        faults.ThrowIfAny();
        IReadOnlyList<PartitionEntry> all = (await ReadMapAsync(target, token)).PartitionLayout.Partitions;
        code ??= all.Select(p => p.Conversion?.Code ?? p.Coding).LastOrDefault(each => each is not null)?.ToString()
            ?? throw new UsageException("the cluster has no coded partition yet: give --coding K+M.");
        if (ids.Length == 0)
        {
            ids = [.. all.Where(p => p.Coding is null).Select(p => p.Id)];
        }

        if (ids.Length == 0)
        {
            io.Output.WriteLine("Every partition has a code.");
            return parsed.GetValue(NoWait) ? 0 : await new ProgressWatch(io, target).RunAsync(IsRunning, token);
        }

        var request = new ConvertRequest(code, ids, parsed.GetValue(ClusterOptions.DryRun));
        LayoutEdit edit = (await target.CallAsync(LayoutApi.Convert, request, token)).Value;
        io.Output.WriteLine($"{Formats.Count(ids.Length, "partition")} to {code}: {string.Join(", ", ids)}");
        return await FinishAsync(parsed, io, edit, () => new ProgressWatch(io, target).RunAsync(IsRunning, token));

        static bool IsRunning(LayoutProgress progress) => progress.Conversions > 0;
    }

    private static async Task<int> ReplaceAsync(
        ParseResult parsed, ControlStreams io, AdminTarget target, CancellationToken token)
    {
        var request = new ReplaceRequest(parsed.GetValue(Old)!, parsed.GetValue(New)!);
        LayoutEdit edit = await ForecastAndSendAsync(io, parsed.GetValue(ClusterOptions.DryRun), async isDryRun =>
            (await target.CallAsync(LayoutApi.Replace, request with { DryRun = isDryRun }, token)).Value);
        await PrintLostAsync(io, edit);
        return await FinishAsync(parsed, io, edit, () => WatchDepartureAsync(io, target, request.Old, token));
    }

    private static async Task<int> AddAsync(
        ParseResult parsed, ControlStreams io, AdminTarget target, CancellationToken token)
    {
        LayoutEdit edit = await ForecastAndSendAsync(io, parsed.GetValue(ClusterOptions.DryRun), async isDryRun =>
            (await target.CallAsync(LayoutApi.Add, new(parsed.GetValue(Names), isDryRun), token)).Value);
        return await FinishAsync(parsed, io, edit, () => new ProgressWatch(io, target).RunAsync(_ => true, token));
    }

    private static async Task<int> FinishAsync(
        ParseResult parsed, ControlStreams io, LayoutEdit edit, Func<Task<int>> watch)
    {
        bool isDryRun = parsed.GetValue(ClusterOptions.DryRun);
        await PrintAsync(io, edit, isDryRun);
        return isDryRun || parsed.GetValue(NoWait) ? 0 : await watch();
    }

    private static async Task<ClusterLayout> ReadMapAsync(AdminTarget target, CancellationToken token)
    {
        AdminAnswer answer = await target.Client.SendAsync(target.Address, ClusterApi.GetMap, new(), token);
        return (answer.IsSuccess ? ClusterLayout.Parse(answer.Body).Layout : null)
            ?? throw new IOException(
                $"the cluster map of {target.Address}: {(answer.IsSuccess ? "is unreadable" : answer.Problem)}");
    }
}
