using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;

namespace Ambry.Control.MetadataStore;

/// <summary>The verbs of `ambryctl mapping` that begin a job in a process and wait for its end.</summary>
internal static class JobVerbs
{
    private static readonly Option<bool> Detach = new("--detach")
    {
        Description = "Do not wait for the end; 'ambryctl jobs' lists it, and 'ambryctl mapping job' shows it.",
    };

    private static readonly Option<bool> Json = new("--json")
    {
        Description = "Print the result as one JSON object.",
    };

    private static readonly Option<bool> Delete = new("--delete")
    {
        Description = "Delete unreferenced blobs that are old enough; without it they are only reported.",
    };

    private static readonly Option<string> Age = new("--min-age")
    {
        Description = "Only blobs older than this: a blob that is being written has no key yet.",
        HelpName = "DURATION",
    };

    private static readonly Option<string[]> GiveUp = new("--give-up")
    {
        Description =
            "Treat as garbage also the keyless blobs that a generation wrote before the metadata was restored: "
            + "they may be all that is left of newer objects. Without it the verb names the generations.",
        HelpName = "GENERATION",
        AllowMultipleArgumentsPerToken = true,
    };

    private static readonly Option<bool> Yes = new("--yes")
    {
        Description = "Needed, as it cannot be undone.",
    };

    private static readonly Option<int?> Replicas = new("--replicas")
    {
        Description = "Replicas of each shard: 3, 5, 7 or 9. The first default is 5, or what the parity needs.",
        HelpName = "N",
    };

    private static readonly Option<string[]> Added = new("--add")
    {
        Description = "More processes that wait to be added, in a cluster with its own map.",
        HelpName = "NODE",
        AllowMultipleArgumentsPerToken = true,
    };

    private static readonly Argument<string> Node = new("NODE")
    {
        Description = "HOST:PORT of the member, as its node.host and node.port.",
    };

    public static IEnumerable<Command> Create(ControlStreams io)
    {
        yield return Verb(
            io,
            "add-member",
            "Make a process that waits to be added a member of every shard. It gets what the others have first; the "
            + "verb ends when it is in sync and counts. Of placed shards it gets its share.",
            MetadataApi.AddMember,
            ToMember,
            Node);
        yield return Verb(
            io,
            "remove-member",
            "Take a member out of every shard, whether it runs or not. Its process may be stopped afterwards; its "
            + "folder is of no more use.",
            MetadataApi.RemoveMember,
            ToMember,
            Node);
        yield return Verb(
            io,
            "balance",
            "Spread the leaders of the shards evenly over the members.",
            MetadataApi.Balance,
            (_, _) => new NoRequest());
        yield return Verb(
            io,
            "verify",
            "Check that the disks have the content of every object. Exit 1 when an object has none.",
            MetadataApi.Verify,
            (_, _) => new VerifyKeysRequest());
        yield return Verb(
            io,
            "orphans",
            "Look for blobs that no key references, and with --delete delete them. Exit 1 when there are some left.",
            MetadataApi.ScanGarbage,
            ToScan,
            Delete,
            Age,
            GiveUp);
        yield return Verb(
            io,
            "rebuild",
            "Rebuild the keys from the blobs' metadata, into a metadata store that begins empty; "
            + "one that has buckets is left alone.",
            MetadataApi.Rebuild,
            ToRebuild,
            Yes);
    }

    public static Command CreatePlace(ControlStreams io) => Verb(
        io,
        "place",
        "Keep each shard on only some of the nodes, and wait until the shards have moved. Earlier releases cannot open "
        + "the store afterwards.",
        MetadataApi.Place,
        (parsed, faults) => new PlaceRequest(
            parsed.GetValue(Replicas),
            string.Join(',', (parsed.GetValue(Added) ?? []).Select(one => ClusterArguments.Node(one, "NODE", faults)))),
        Replicas,
        Added);

    private static RebuildRequest ToRebuild(ParseResult parsed, Faults faults)
    {
        if (!parsed.GetValue(Yes))
        {
            faults.Add("rebuild writes keys into the metadata store; confirm with --yes.");
        }

        return new RebuildRequest();
    }

    private static MemberRequest ToMember(ParseResult parsed, Faults faults) =>
        new(ClusterArguments.Node(parsed.GetValue(Node)!, "NODE", faults)?.ToString() ?? "");

    private static ScanGarbageRequest ToScan(ParseResult parsed, Faults faults) => new(
        parsed.GetValue(Delete),
        parsed.GetValue(Age),
        parsed.GetValue(GiveUp) is { Length: > 0 } generations ? string.Join(',', generations) : null);

    /// <summary>Creates a verb that starts the job of an operation and waits for its end.</summary>
    public static Command Verb<TRequest>(
        ControlStreams io,
        string name,
        string description,
        AdminOperation<TRequest, JobReport> operation,
        Func<ParseResult, Faults, TRequest> toRequest,
        params ReadOnlySpan<Symbol> symbols)
        where TRequest : class
    {
        var command = new Command(name, description)
        {
            AdminTarget.Admin, ClusterOptions.Token, Json, Detach,
        };
        foreach (Symbol symbol in symbols)
        {
            if (symbol is Argument argument)
            {
                command.Arguments.Add(argument);
            }
            else
            {
                command.Options.Add((Option)symbol);
            }
        }

        command.SetAction(async (parsed, token) =>
        {
            var faults = new Faults();
            TRequest request = toRequest(parsed, faults);
            faults.ThrowIfAny();
            using AdminTarget target = AdminTarget.Of(parsed, io);
            var watch = new JobWatch(target, io, parsed.GetValue(Json));
            return await watch.RunAsync(operation, request, parsed.GetValue(Detach), token);
        });
        return command;
    }
}
