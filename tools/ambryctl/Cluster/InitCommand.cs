using System.CommandLine;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Protocol;

namespace Ambry.Control.Cluster;

/// <summary>
/// `ambryctl cluster init`: writes a new cluster's map, with all partitions placed, and next to it the cluster secret
/// that authenticates its processes.
/// </summary>
internal static class InitCommand
{
    private static readonly Option<string> Out = new("--out")
    {
        Description = "The file to write; it must not be there yet, unless --force is given.",
        HelpName = "FILE",
        Required = true,
    };

    private static readonly Option<bool> Force = new("--force") { Description = "Write over the file." };

    private static readonly Option<string> Name = new("--name")
    {
        Description = "The name of the cluster.",
        DefaultValueFactory = _ => "ambry",
    };

    private static readonly Option<string[]> Nodes = new("--node")
    {
        Description =
            $"A data node, {ClusterArguments.NodeSyntax}; give it once for each. The admin port is that of its "
            + "admin listener, at the same host. Nodes that fail together name the same machine.",
        HelpName = "NODE",
        Required = true,
    };

    private static readonly Option<string[]> Datacenters = new("--dc")
    {
        Description = "The id of a data centre, which goes into every blob id written there and never changes. "
            + "Others are numbered from 1 in the order of their nodes.",
        HelpName = "NAME=ID",
    };

    public static Command Create(ControlStreams io)
    {
        var command = new Command(
            "init",
            $"Write the map of a new cluster, and a secret for it beside the map ({SecretFile.Name}). Example:\n"
            + "  ambryctl cluster init --out map.json --name c1 --partitions 4 --partition-capacity 64GiB \\\n"
            + "    --node dc1/rack1/10.0.0.1:6001,admin=6101,disk=/disk0:1TiB \\\n"
            + "    --node dc1/rack2/10.0.0.2:6001,admin=6101,disk=/disk0:1TiB \\\n"
            + "    --node dc1/rack3/10.0.0.3:6001,admin=6101,disk=/disk0:1TiB")
        {
            Out, Force, Name, Nodes, Datacenters,
            PartitionOptions.Count, PartitionOptions.Replicas, PartitionOptions.Capacity, PartitionOptions.Class,
            PartitionOptions.Coding,
        };
        command.SetAction((parsed, token) => RunAsync(parsed, io, token));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        var faults = new Faults();
        string file = parsed.GetValue(Out)!;
        if (File.Exists(file) && !parsed.GetValue(Force))
        {
            faults.Add($"'{file}' is there already; --force writes over it.");
        }

        NewNode[] nodes = [.. parsed.GetValue(Nodes)!
            .Select(text => ClusterArguments.NewNode(text, faults)).OfType<NewNode>()];
        IReadOnlyList<DatacenterLayout> datacenters = ToDatacenters(nodes, parsed.GetValue(Datacenters) ?? [], faults);
        PartitionRequest? request = PartitionOptions.Read(parsed, replicasThere: null, faults);
        faults.ThrowIfAny();

        ClusterLayoutResult result = ClusterPlanner.Create(parsed.GetValue(Name)!, datacenters, request!);
        if (result.Layout is not { } layout)
        {
            io.Error.WriteLine($"ambryctl: {Faults.Text(result.Faults)}");
            return ControlLine.Failed;
        }

        await MapFile.WriteAsync(file, layout, token);
        await EditText.PrintWarningsAsync(layout, io.Error);
        io.Result.Set("file", file);
        io.Result.Set("version", layout.Version);
        io.Output.WriteLine($"{file}: {EditText.Summary(layout)}");
        await WriteSecretAsync(Path.Combine(Path.GetDirectoryName(file) ?? "", SecretFile.Name), io, token);
        return 0;
    }

    /// <summary>Keeps an existing secret: a regenerated map is for the same machines.</summary>
    private static async Task WriteSecretAsync(string file, ControlStreams io, CancellationToken token)
    {
        io.Result.Set("secretFile", file);
        bool isThere = File.Exists(file);
        if (!isThere)
        {
            await SecretFile.WriteAsync(file, ClusterSecret.NewText(), token);
        }

        io.Output.WriteLine(
            $"{file}: {(isThere ? "a secret was there and stays" : "the secret of the cluster")}; copy it to each "
            + "machine and name it in node.json: \"clusterSecret\": {\"file\": \"...\"}");
    }

    private static List<DatacenterLayout> ToDatacenters(NewNode[] nodes, string[] ids, Faults faults)
    {
        var known = new Dictionary<string, byte>(StringComparer.Ordinal);
        foreach ((string name, byte id) in ids
            .Select(text => ClusterArguments.Datacenter(text, faults)).OfType<(string, byte)>())
        {
            if (!known.TryAdd(name, id))
            {
                faults.Add($"data centre '{name}': is given twice.");
            }
            else if (nodes.All(node => node.Datacenter != name))
            {
                faults.Add($"data centre '{name}': no node is in it.");
            }
        }

        var all = new List<DatacenterLayout>();
        foreach (IGrouping<string, NewNode> group in nodes.GroupBy(node => node.Datacenter))
        {
            if (!known.TryGetValue(group.Key, out byte id))
            {
                id = (byte)Enumerable.Range(1, byte.MaxValue).FirstOrDefault(
                    free => !known.ContainsValue((byte)free) && all.All(d => d.Id != free));
            }

            all.Add(new DatacenterLayout(group.Key, id, [.. group.Select(node => node.Node)]));
        }

        return all;
    }
}
