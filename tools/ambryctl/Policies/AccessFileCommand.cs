using System.CommandLine;
using System.Text.Json;
using Ambry.Control.Cluster;
using Ambry.Control.Credentials;
using Ambry.Node.Credentials;
using Ambry.Protocol;

namespace Ambry.Control.Policies;

/// <summary>`ambryctl access plan` and `apply`: sends an access file to a gateway and prints the difference.</summary>
internal static class AccessFileCommand
{
    /// <summary>The route's own limit. Thousands of new users take tens of seconds.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private static readonly Argument<string> File = new("FILE")
    {
        Description = "The access file, in YAML or JSON. The secrets that it names are read on this machine.",
    };

    public static Command CreatePlan(ControlStreams io) =>
        Create(io, "plan", "Show what applying an access file would change, and change nothing.", "planned");

    public static Command CreateApply(ControlStreams io) =>
        Create(io, "apply", "Create, update and delete IAM entities so that they match an access file.", "applied");

    private static Command Create(ControlStreams io, string verb, string description, string done)
    {
        var command = new Command(verb, description) { File, AdminTarget.Admin, ClusterOptions.Token };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            byte[] json = await ReadAsync(parsed.GetValue(File)!, token);
            AdminAnswer answer = await target.Client.PostAsync(target.Address, $"/access/{verb}", json, Limit, token);
            if (await target.TakeAsync(answer) is not { } body)
            {
                return ControlLine.Failed;
            }

            if (KeyOptions.Parse<Report>(body) is not { Changes: { } changes })
            {
                await target.FailAsync("its answer is no list of changes");
                return ControlLine.Failed;
            }

            io.Result.Append("changes", changes);
            foreach (PlainText line in changes.SelectMany(Describe))
            {
                await io.Output.WriteLineAsync(line.ToString());
            }

            await io.Output.WriteLineAsync($"{Formats.Count(changes.Count, "change")} {done}");
            return 0;
        });
        return command;
    }

    private static async Task<byte[]> ReadAsync(string path, CancellationToken token)
    {
        try
        {
            var file = await AccessFileText.ReadAsync(path, Environment.GetEnvironmentVariable, known: null, token);
            return JsonSerializer.SerializeToUtf8Bytes(file, KeyOptions.Web);
        }
        catch (IOException fault)
        {
            throw new UsageException(fault.Message);
        }
    }

    private static IEnumerable<string> Describe(Change change) => change.Details
        .Select(detail => $"    {detail}")
        .Prepend($"{change.Verb} {change.Kind} {change.Name} in {change.Account}");

    private sealed record Report(IReadOnlyList<Change>? Changes);

    private sealed record Change(string Account, string Verb, string Kind, string Name, IReadOnlyList<string> Details);
}
