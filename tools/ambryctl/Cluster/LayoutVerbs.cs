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
        Description = "Withdraw the conversions that have not begun.",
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
        Description = "The node or machine that takes over. It must be running, and in the map.",
    };

    private static readonly Argument<string[]> Names = new("NEW")
    {
        Description = "Nodes or machines; by default all that wait.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    public static IEnumerable<Command> Create(ControlStreams io) =>
    [
        Create(
            new Command("convert", "Convert replicated partitions to coded ones in place, one at a time.")
            {
                Partitions, All, Coding, Cancel,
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
        bool[] choices = [ids.Length > 0, parsed.GetValue(All), parsed.GetValue(Cancel)];
        if (choices.Count(isChosen => isChosen) != 1
            || (parsed.GetValue(Cancel) && parsed.GetValue(ClusterOptions.DryRun)))
        {
            throw new UsageException("give the ids of partitions, or --all, or only --cancel.");
        }

        if (parsed.GetValue(Cancel))
        {
            io.Result.Set("version", (await target.CallAsync(LayoutApi.CancelConversions, new(), token)).Value.Version);
            await io.Output.WriteLineAsync("No conversion is queued any more. One that has begun goes on.");
            return 0;
        }

        var faults = new Faults();
        string? code = PartitionOptions.ReadCode(parsed.GetValue(Coding), faults)?.ToString();
        faults.ThrowIfAny();
        IReadOnlyList<PartitionEntry> all = await ReadPartitionsAsync(target, token);
        code ??= all.Select(p => p.Conversion?.Code ?? p.Coding).LastOrDefault(each => each is not null)?.ToString()
            ?? throw new UsageException("the cluster has no coded partition yet: give --coding K+M.");
        if (ids.Length == 0)
        {
            ids = [.. all.Where(p => p.Coding is null).Select(p => p.Id)];
        }

        if (ids.Length == 0)
        {
            await io.Output.WriteLineAsync("Every partition has a code.");
            return parsed.GetValue(NoWait) ? 0 : await new ProgressWatch(io, target).RunAsync(IsRunning, token);
        }

        var request = new ConvertRequest(code, ids, parsed.GetValue(ClusterOptions.DryRun));
        LayoutEdit edit = (await target.CallAsync(LayoutApi.Convert, request, token)).Value;
        await io.Output.WriteLineAsync($"{Formats.Count(ids.Length, "partition")} to {code}: {string.Join(", ", ids)}");
        return await FinishAsync(parsed, io, target, edit, IsRunning, token);

        static bool IsRunning(LayoutProgress progress) => progress.Conversions > 0;
    }

    private static async Task<int> ReplaceAsync(
        ParseResult parsed, ControlStreams io, AdminTarget target, CancellationToken token)
    {
        var request = new ReplaceRequest(
            parsed.GetValue(Old)!, parsed.GetValue(New)!, parsed.GetValue(ClusterOptions.DryRun));
        LayoutEdit edit = (await target.CallAsync(LayoutApi.Replace, request, token)).Value;
        await PrintLostAsync(io, edit);

        return await FinishAsync(parsed, io, target, edit, progress => progress.Replacements > 0, token);
    }

    private static async Task<int> AddAsync(
        ParseResult parsed, ControlStreams io, AdminTarget target, CancellationToken token)
    {
        var request = new AddRequest(parsed.GetValue(Names), parsed.GetValue(ClusterOptions.DryRun));
        LayoutEdit edit = (await target.CallAsync(LayoutApi.Add, request, token)).Value;
        return await FinishAsync(parsed, io, target, edit, _ => true, token);
    }

    private static async Task<int> FinishAsync(
        ParseResult parsed,
        ControlStreams io,
        AdminTarget target,
        LayoutEdit edit,
        Func<LayoutProgress, bool> isRunning,
        CancellationToken token)
    {
        bool isDryRun = parsed.GetValue(ClusterOptions.DryRun);
        await PrintAsync(io, edit, isDryRun);
        return isDryRun || parsed.GetValue(NoWait) ? 0 : await new ProgressWatch(io, target).RunAsync(isRunning, token);
    }

    private static async Task<IReadOnlyList<PartitionEntry>> ReadPartitionsAsync(
        AdminTarget target, CancellationToken token)
    {
        AdminAnswer answer = await target.Client.SendAsync(target.Address, ClusterApi.GetMap, new(), token);
        return (answer.IsSuccess ? ClusterLayout.Parse(answer.Body).Layout : null)?.PartitionLayout.Partitions
            ?? throw new IOException(
                $"the cluster map of {target.Address}: {(answer.IsSuccess ? "is unreadable" : answer.Problem)}");
    }
}
