using System.CommandLine;
using Ambry.Configuration;
using Ambry.Node.Forks;

namespace Ambry.Host;

/// <summary>`ambry fork`: gives a copy of a store's folders its own identity, while no process uses them.</summary>
internal static class ForkCommand
{
    private const int Failed = 1;

    private static readonly Option<string[]> Data = new("--data")
    {
        Description = "The copied data folder. For a disk set or a machine of a cluster from URLs, all its folders: "
            + "as a range like /copy{1...4}, or by repeating the option.",
        HelpName = "DIR",
    };

    private static readonly Option<string> Config = new("--config")
    {
        Description = "For a cluster with its own map, the configuration with which the copied process will start.",
        HelpName = "FILE",
    };

    private static readonly Option<string[]> Hosts = new("--host")
    {
        Description = "For a cluster, the copy's host for each host of the original, as in node{1...3}=test{1...3}. "
            + "Give the same hosts on every machine.",
        HelpName = "OLD=NEW",
    };

    private static readonly Option<bool> Yes = new("--yes")
    {
        Description = "Confirm that the folders are a copy. Without it, the command only checks them.",
    };

    private static readonly Option<bool> Force = new("--force")
    {
        Description = "Go on although the hosts suggest that this is the original, as on an isolated network.",
    };

    public static Command Create()
    {
        var command = new Command(
            "fork", "Give a stopped copy of a store its own identity, with targets and sites switched off.")
        {
            Data, Config, Hosts, Yes, Force,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(Data) is null && result.GetResult(Config) is null)
            {
                result.AddError($"Name either the folder with {Data.Name}, or its configuration with {Config.Name}.");
            }
        });
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken token)
    {
        try
        {
            Console.Out.WriteLine(await ForkAsync(parsed, token));
            return 0;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or StartupException)
        {
            await ProcessLife.PrintErrorAsync(fault.Message);
            return Failed;
        }
    }

    private static async Task<string> ForkAsync(ParseResult parsed, CancellationToken token)
    {
        Dictionary<string, string> hosts = ReadHosts(parsed.GetValue(Hosts) ?? []);
        ServerOptions options = await StoppedFolders.ReadOptionsAsync(
            await StoppedFolders.ExpandAsync(parsed.GetValue(Data) ?? []), parsed.GetValue(Config), token);
        using var run = new ForkRun(options, hosts);
        await run.PrepareAsync(token);
        if (!parsed.GetValue(Force) && await FindDoubtAsync(run, hosts, token) is { } doubt)
        {
            throw new StartupException(
                $"this may be the original: {doubt}. Nothing was changed. If it is a copy, add {Force.Name}.");
        }

        string folders = string.Join(", ", options.Folders);
        if (!parsed.GetValue(Yes))
        {
            throw new StartupException(
                $"{folders} would leave the store for good, and send nothing to its targets and sites. Nothing was "
                + $"changed. If this is a copy, add {Yes.Name}.");
        }

        await run.CommitAsync();
        return $"{folders}: a fork, with targets and sites switched off. " + (hosts.Count == 0
            ? "Start it with addresses of its own."
            : "Run the same command on the other copies, then start them"
                + (options.Plan.HasOwnMap ? "." : " with the new hosts in their URLs."));
    }

    private static Dictionary<string, string> ReadHosts(string[] words)
    {
        Dictionary<string, string> hosts = new(StringComparer.Ordinal);
        foreach (string word in words)
        {
            if (word.Split('=').Select(Expand).ToArray() is not [var old, var next] || old.Length != next.Length
                || old.Concat(next).Any(host => Uri.CheckHostName(host) == UriHostNameType.Unknown)
                || !old.Zip(next).All(pair => hosts.TryAdd(pair.First, pair.Second)))
            {
                throw new StartupException(
                    $"{Hosts.Name} {word} is not like OLD=NEW, without ports and with each old host once.");
            }
        }

        return hosts;

        static string[] Expand(string side) => [.. Ellipsis.Expand(side).Select(host => host.Trim('[', ']'))];
    }

    private static async Task<string?> FindDoubtAsync(
        ForkRun run, Dictionary<string, string> hosts, CancellationToken token)
    {
        if (hosts.FirstOrDefault(host => host.Key == host.Value).Key is { } kept)
        {
            return $"the host {kept} stays the same";
        }

        if (run.IsForkAlready || run.OwnHost is not { } old || !hosts.TryGetValue(old, out string? next))
        {
            return null;
        }

        return !await IsLocalAsync(next) ? $"its new host {next} is not this machine"
            : run.HasSamePaths && await IsLocalAsync(old) ? $"the folders last served at these paths on {old}"
            : null;

        async Task<bool> IsLocalAsync(string host) =>
            Array.Exists(await OwnMachine.ResolveAsync(host, token), OwnMachine.IsLocal);
    }
}
