using System.CommandLine;
using System.Text;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Protocol;

namespace Ambry.Control.MetadataStore;

/// <summary>`ambryctl mapping status`: leader, term and progress of every shard, and which member lags.</summary>
internal static class StatusCommand
{
    /// <summary>The normal number of entries in flight between two members.</summary>
    private const long UsualLag = 1000;

    private static readonly Option<bool> Json = new("--json")
    {
        Description = "As one JSON object.",
    };

    public static Command Create(ControlStreams io)
    {
        var command = new Command(
            "status",
            "Show the members, and of every shard its leader, its term, how far it is, and who lags. Exit 1 when a "
            + "shard has no leader or a member does not answer.")
        {
            AdminTarget.Admin, ClusterOptions.Token, Json,
        };
        command.SetAction((parsed, token) => RunAsync(parsed, io, token));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        using AdminTarget target = AdminTarget.Of(parsed, io);
        AdminAnswer answer = await target.Client.SendAsync(target.Address, MetadataApi.GetStatus, new(), token);
        MetadataReport report = answer.TryRead<MetadataReport>() ?? throw new IOException(
            $"{target.Address}: {(answer.IsSuccess ? "its answer is no status of a metadata store" : answer.Problem)}");
        await (parsed.GetValue(Json)
            ? io.Output.WriteAsync(Encoding.UTF8.GetString(answer.Body), CancellationToken.None)
            : PrintAsync(io.Output, report));
        return report.Members.All(member => member.Fault is null)
            && report.Shards.All(shard => shard.Leader is not null)
            ? 0
            : ControlLine.Failed;
    }

    private static async Task PrintAsync(TextWriter output, MetadataReport report)
    {
        if (report.Members.Count == 0)
        {
            await output.WriteLineAsync($"one process, {Formats.Count(report.Shards.Count, "shard")}, not replicated");
        }
        else
        {
            var members = new TextTable("MEMBER", "LEADS", "LAGS", "STATE");
            foreach (MemberReport member in report.Members)
            {
                int leads = report.Shards.Count(shard => shard.Leader == member.Node);
                int lags = report.Shards.Count(shard => LagOf(shard, member.Node) is > UsualLag);
                members.Add(
                    member.Node, Formats.Number(leads), Formats.Number(lags), member.Fault ?? "well");
            }

            await members.PrintAsync(output);
        }

        await output.WriteLineAsync();
        var shards = new TextTable("SHARD", "LEADER", "TERM", "COMMITTED", "BEHIND");
        foreach (ShardReport shard in report.Shards)
        {
            shards.Add(
                Formats.Number(shard.Shard),
                shard.Leader ?? "none",
                Formats.Number(shard.Term),
                Formats.Number(shard.Committed),
                Behind(shard));
        }

        await shards.PrintAsync(output);
        if (report.Placement is { } placement)
        {
            await PrintPlacesAsync(output, report, placement);
        }
    }

    private static async Task PrintPlacesAsync(TextWriter output, MetadataReport report, PlacementReport placement)
    {
        var places = new TextTable("NODE", "GETS", "GIVES UP", "HAS SHARDS");
        var joining = placement.Moves.Select(move => move.To).OfType<string>();
        foreach (string node in report.Members.Select(member => member.Node).Union(joining))
        {
            places.Add(
                node,
                List(placement.Moves.Where(move => move.To == node).Select(move => move.Shard)),
                List(placement.Moves.Where(move => move.From == node).Select(move => move.Shard)),
                List(report.Shards.Where(shard => shard.Members.Any(m => m.Node == node)).Select(one => one.Shard)));
        }

        await output.WriteLineAsync();
        await places.PrintAsync(output);
        if (placement.Fault is not null)
        {
            await output.WriteLineAsync($"a move waits: {(PlainText)placement.Fault}");
        }

        static string List(IEnumerable<int> shards) => string.Join(',', shards.Select(n => $"{n}").DefaultIfEmpty("-"));
    }

    private static string Behind(ShardReport shard)
    {
        string[] behind = [.. shard.Members.Select(member => (member.Node, Lag: LagOf(shard, member.Node)))
            .Where(member => member.Lag is null or > 0)
            .Select(member => member.Lag is { } lag ? $"{member.Node} by {lag}" : $"{member.Node} unknown")];
        return behind.Length == 0 ? "-" : string.Join(", ", behind);
    }

    /// <summary>The number of entries that a member has not applied; null when not reported.</summary>
    private static long? LagOf(ShardReport shard, string node) =>
        shard.Members.FirstOrDefault(member => member.Node == node)?.Applied is { } applied
            ? Math.Max(0, shard.Committed - applied)
            : null;
}
