using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Node.Credentials;
using Ambry.Protocol;

namespace Ambry.Control.Policies;

/// <summary>`ambryctl access plan` and `apply`: sends an access file to a gateway and prints the difference.</summary>
internal static class AccessFileCommand
{
    private static readonly Argument<string> File = new("FILE")
    {
        Description = "The access file, in YAML or JSON. The secrets that it names are read on this machine.",
    };

    public static Command CreatePlan(ControlStreams io) => Create(
        io, "plan", "Show what applying an access file would change, and change nothing.", AccessApi.Plan);

    public static Command CreateApply(ControlStreams io) => Create(
        io, "apply", "Make IAM entities and buckets match an access file. It deletes no bucket.", AccessApi.Apply);

    private static Command Create(
        ControlStreams io, string verb, string description, AdminOperation<AccessFileRequest, AccessChanges> operation)
    {
        var command = new Command(verb, description) { File, AdminTarget.Admin, ClusterOptions.Token };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            AccessFileRequest file = await ReadAsync(parsed.GetValue(File)!, token);
            IReadOnlyList<AccessChange> changes = (await target.CallAsync(operation, file, token)).Value.Changes;
            io.Result.Append("changes", changes);
            foreach (PlainText line in changes.SelectMany(Describe))
            {
                io.Output.WriteLine(line.ToString());
            }

            string done = operation == AccessApi.Plan ? "planned" : "applied";
            io.Output.WriteLine($"{Formats.Count(changes.Count, "change")} {done}");
            return 0;
        });
        return command;
    }

    private static async Task<AccessFileRequest> ReadAsync(string path, CancellationToken token)
    {
        try
        {
            var file = await AccessFileText.ReadAsync(path, Environment.GetEnvironmentVariable, known: null, token);
            return new AccessFileRequest(file.Text, file.Secrets);
        }
        catch (IOException fault)
        {
            throw new UsageException(fault.Message);
        }
    }

    private static IEnumerable<string> Describe(AccessChange change) => change.Details
        .Select(detail => $"    {detail}")
        .Prepend($"{change.Verb} {change.Kind} {change.Name} in {change.Account}");
}
