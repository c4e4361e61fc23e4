using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Status;
using Ambry.Protocol;

namespace Ambry.Control.Cluster;

/// <summary>
/// `ambryctl cluster give-up`: declares missing blobs lost when no replica has an intact copy, so that nothing waits
/// for them.
/// </summary>
internal static class GiveUpCommand
{
    private static readonly Argument<string[]> Blobs = new("BLOB")
    {
        Description = "Ids of blobs that `cluster show` calls missing.",
        Arity = ArgumentArity.OneOrMore,
    };

    private static readonly Option<string> Admin = new("--admin")
    {
        Description = ClusterOptions.Admin.Description,
        HelpName = "HOST:PORT",
        Required = true,
    };

    public static Command Create(ControlStreams io)
    {
        var command = new Command(
            "give-up",
            "Declare blobs that replicas are missing lost for good, so that moves no longer wait for them. "
            + "A copy that turns up later is taken over all the same. Exit 1 when a node does not answer or no replica "
            + "misses the blob.")
        {
            Blobs, Admin, ClusterOptions.Token,
        };
        command.SetAction((parsed, token) => RunAsync(parsed, io, token));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        var faults = new Faults();
        string[] blobs = parsed.GetValue(Blobs)!;
        foreach (string blob in blobs.Where(blob => !BlobId.TryParse(blob, out _)))
        {
            faults.Add($"'{blob}' is not the id of a blob.");
        }

        using ClusterNodes nodes = ClusterOptions.Cluster(parsed.GetValue(Admin)!, parsed, io, faults);
        faults.ThrowIfAny();
        ClusterLayout layout = await nodes.ReadAsync(token);
        Dictionary<DataNodeId, DataNodeId> admins = nodes.AdminsOf(layout);
        IReadOnlyDictionary<DataNodeId, NodeAnswer> answers = await nodes.AskAsync(admins.Keys, layout, token);
        bool isDone = true;
        foreach ((DataNodeId node, NodeAnswer answer) in answers.Where(pair => pair.Value.Status is null))
        {
            isDone = false;
            io.Error.WriteLine($"ambryctl: {node} does not report what it is missing: {answer.Fault}");
        }

        foreach (string blob in blobs)
        {
            DataNodeId[] missing = [.. answers.Where(pair => IsMissing(pair.Value.Status, blob)).Select(p => p.Key)];
            isDone &= await GiveUpAsync(io, nodes, blob, missing, layout, token);
        }

        return isDone ? 0 : ControlLine.Failed;
    }

    private static bool IsMissing(NodeStatus? status, string blob) =>
        status?.Replicas.SelectMany(replica => replica.Gaps).Concat(status.StagedGaps ?? [])
            .Any(gap => gap.Blob == blob) == true;

    private static async Task<bool> GiveUpAsync(
        ControlStreams io,
        ClusterNodes nodes,
        string blob,
        DataNodeId[] missing,
        ClusterLayout layout,
        CancellationToken token)
    {
        if (missing.Length == 0)
        {
            io.Error.WriteLine($"ambryctl: no replica that answered is missing {blob}");
            return false;
        }

        bool isDone = true;
        foreach (DataNodeId node in missing)
        {
            var request = new GiveUpRequest(blob, ClusterNodes.NameOf(node, layout));
            AdminAnswer answer =
                await nodes.Client.SendAsync(nodes.AdminsOf(layout)[node], ReplicaApi.GiveUp, request, token);
            io.Result.Append("replicas", new { Blob = blob, Node = node.ToString(), Ok = answer.IsSuccess });
            isDone &= answer.IsSuccess;
            if (answer.IsSuccess)
            {
                io.Output.WriteLine($"{node} no longer waits for {blob}");
            }
            else
            {
                io.Error.WriteLine($"ambryctl: {node}: {answer.Problem}");
            }
        }

        return isDone;
    }
}
