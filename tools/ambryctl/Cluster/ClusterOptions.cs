using System.CommandLine;
using Ambry.Control.Access;
using Ambry.Protocol;

namespace Ambry.Control.Cluster;

/// <summary>The options that most cluster verbs share.</summary>
internal static class ClusterOptions
{
    private const string TokenVariable = "AMBRY_ADMIN_TOKEN";

    public static readonly Option<string> Map = new("--map")
    {
        Description = "Work on this file.",
        HelpName = "FILE",
    };

    public static readonly Option<string> Admin = new("--admin")
    {
        Description = "Work on the cluster that this node belongs to; the address of its admin listener.",
        HelpName = "HOST:PORT",
    };

    public static readonly Option<string> Token = GivenSecret.CreateOption(
        "--token",
        "TOKEN",
        $"The admin token; {GivenSecret.Forms}. By default {TokenVariable}.",
        isToken: true);

    public static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "Show the changes, and change nothing.",
    };

    /// <summary>The argument of verbs that act on one node.</summary>
    public static readonly Argument<string> Node = new("NODE")
    {
        Description = "HOST:PORT of a data node, as the map has it.",
    };

    public static IMapSource Source(ParseResult parsed, ControlStreams io, Faults faults)
    {
        string? map = parsed.GetValue(Map);
        string? admin = parsed.GetValue(Admin);
        if ((map is null) == (admin is null))
        {
            faults.Add("give one of --map FILE and --admin HOST:PORT.");
        }

        return map is not null || admin is null
            ? new FileMapSource(map ?? string.Empty, io)
            : Cluster(admin, parsed, io, faults);
    }

    /// <summary>For a verb that needs a running cluster.</summary>
    public static ClusterNodes Cluster(string admin, ParseResult parsed, ControlStreams io, Faults faults)
    {
        DataNodeId? entry = ClusterArguments.Node(AdminLink.Bare(admin), "--admin", faults);
        return new ClusterNodes(entry ?? default, Client(parsed, admin), io);
    }

    /// <param name="admins">The given listeners. If they use TLS, the others are assumed to as well.</param>
    public static AdminClient Client(ParseResult parsed, params string[] admins) =>
        new(AdminLink.Of(parsed, TokenOf(parsed), admins));

    /// <summary>Null when no token was given.</summary>
    /// <exception cref="UsageException">The option's source holds no token.</exception>
    public static string? TokenOf(ParseResult parsed) => GivenSecret.Read(parsed.GetValue(Token), Console.In)
        ?? Environment.GetEnvironmentVariable(TokenVariable)?.Trim();
}
