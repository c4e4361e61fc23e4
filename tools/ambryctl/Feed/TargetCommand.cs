using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Access;
using Ambry.Control.Cluster;
using Ambry.Protocol;

namespace Ambry.Control.Feed;

/// <summary>`ambryctl target`: defines the destinations of notifications and of bucket replication.</summary>
internal static class TargetCommand
{
    private static readonly Argument<string> Name = new("NAME") { Description = "The target." };

    private static readonly Argument<string> Kind = new("TYPE") { Description = "See 'ambryctl target types'." };

    private static readonly Argument<string[]> Settings = new("KEY=VALUE")
    {
        Description = $"The settings. For a value, {GivenSecret.Forms}.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<string> Bucket = new("--bucket")
    {
        Description = "The bucket that the test event names, or one to write to at an S3 target.",
    };

    [TopLevelVerb("target")]
    public static Command Create(ControlStreams io) => new("target", "Define where events and replicas go.")
    {
        FeedVerbs.Printing(
            io,
            new("add", "Define a target, or replace all its settings.") { Name, Kind, Settings },
            TargetApi.Put,
            parsed => new(parsed.GetValue(Name)!, parsed.GetValue(Kind)!, ReadSettings(parsed.GetValue(Settings)!))),
        Listing(io, new("list", "List the targets with their backlog and lag."), PrintTargetsAsync),
        Listing(io, new("types", "List the types of targets with their settings."), PrintTypesAsync),
        FeedVerbs.Printing(
            io,
            new("test", "Send a test event, or an object to an S3 target. Exit 1 if that fails.") { Name, Bucket },
            TargetApi.Test,
            parsed => new(parsed.GetValue(Name)!, parsed.GetValue(Bucket))),
        FeedVerbs.Printing(
            io,
            new("replay", "Send the events from a time or a cursor again.") { Name, FeedVerbs.Since, FeedVerbs.Cursor },
            TargetApi.Replay,
            parsed => ToReplay(parsed, io.Time)),
        TargetItemVerbs.List(io),
        TargetItemVerbs.Retry(io),
        TargetItemVerbs.Skip(io),
        FeedVerbs.Printing(
            io,
            new("remove", "Remove a target, and drop the events that it has not received.") { Name },
            TargetApi.Remove,
            parsed => new(parsed.GetValue(Name)!)),
    };

    private static ReplayRequest ToReplay(ParseResult parsed, TimeProvider time)
    {
        (string? cursor, string? since) = FeedVerbs.ReadStart(parsed, time);
        return (cursor ?? since) is null
            ? throw new UsageException("a replay needs --since or --cursor.")
            : new ReplayRequest(parsed.GetValue(Name)!, cursor, since);
    }

    /// <summary>No message repeats a malformed word, which may be a secret.</summary>
    private static Dictionary<string, string> ReadSettings(string[] words)
    {
        var settings = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (string word in words)
        {
            if (word.Split('=', 2) is not [{ Length: > 0 } key, var value])
            {
                throw new UsageException($"setting {settings.Count + 1} must be like KEY=VALUE.");
            }

            if (value is ['@', .. var path] && !File.Exists(path))
            {
                throw new UsageException(
                    $"{key}: there is no such file. A value that begins with @ must come from a file or from -.");
            }

            if (!settings.TryAdd(key, GivenSecret.Read(value, Console.In)!))
            {
                throw new UsageException($"{key} is given twice.");
            }
        }

        return settings;
    }

    private static Command Listing(ControlStreams io, Command command, Func<TargetList, TextWriter, Task> print)
    {
        command.Options.Add(FeedVerbs.Json);
        return FeedVerbs.Calling(io, command, async (parsed, target, token) =>
        {
            (TargetList list, string json) = await target.CallAsync(TargetApi.List, new NoRequest(), token);
            if (parsed.GetValue(FeedVerbs.Json))
            {
                io.Output.WriteLine(json);
            }
            else
            {
                await print(list, io.Output);
            }

            return 0;
        });
    }

    private static async Task PrintTargetsAsync(TargetList list, TextWriter output)
    {
        if (list.Targets.Count == 0)
        {
            await output.WriteLineAsync("there are no targets; see 'ambryctl target add'");
        }

        foreach (TargetLine target in list.Targets)
        {
            await output.WriteLineAsync(
                $"{(PlainText)target.Name} ({(PlainText)(target.Type ?? "no type")}, {(PlainText)target.Origin}): "
                + $"backlog {target.Backlog}, lag {target.LagSeconds} s");
            (string Label, string? Text)[] details =
            [
                ("fault", target.Fault),
                .. (target.DeniedRules ?? []).Select(rule => ("rights", (string?)rule.Problem)),
                ("items", target.Retrying + target.SetAside > 0
                    ? $"{target.Retrying} retrying, {target.SetAside} set aside; see 'ambryctl target items'"
                    : null),
                ("overruns", target.Overruns > 0 ? $"{target.Overruns}; the feed dropped unsent records" : null),
                ("warning", target.UnsentEvents is { } unsent ? $"never sent: {string.Join(", ", unsent)}" : null),
                ("settings", string.Join(' ', target.Settings.Select(pair => $"{pair.Key}={pair.Value}"))),
                ("buckets", string.Join(", ", target.Buckets)),
                ("ARNs", string.Join(" or ", target.Arns)),
            ];
            foreach ((string label, string? text) in details.Where(detail => !string.IsNullOrEmpty(detail.Text)))
            {
                await output.WriteLineAsync($"  {label,-8}  {(PlainText)text}");
            }
        }
    }

    private static Task PrintTypesAsync(TargetList list, TextWriter output)
    {
        var table = new TextTable("type", "setting", "notes", "meaning");
        foreach (TargetTypeLine type in list.Types)
        {
            foreach (TargetSettingLine setting in type.Settings)
            {
                string notes = $"{(setting.IsRequired ? "required" : "")} {(setting.IsSecret ? "secret" : "")}";
                table.Add(type.Name, setting.Name, notes.Trim(), setting.Meaning);
            }
        }

        return table.PrintAsync(output);
    }
}
