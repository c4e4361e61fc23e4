using System.CommandLine;
using Ambry.ClusterMap.Planning;
using Ambry.Protocol;

namespace Ambry.Control.Cluster;

/// <summary>The options for new partitions.</summary>
internal static class PartitionOptions
{
    public const int DefaultReplicas = 3;

    public static readonly Option<int> Count = new("--partitions")
    {
        Description = "How many partitions to make.",
        HelpName = "N",
        Required = true,
    };

    public static readonly Option<int?> Replicas = new("--replicas")
    {
        Description = "Replicas of each partition in each data centre; 3 in a new cluster, else as many as there are.",
        HelpName = "N",
    };

    public static readonly Option<string> Coding = new("--coding")
    {
        Description = "Make coded partitions instead: K data and M parity fragments on K+M nodes, such as 4+2.",
        HelpName = "K+M",
    };

    public static readonly Option<string> Capacity = new("--partition-capacity")
    {
        Description = "The fixed capacity of each replica.",
        HelpName = "SIZE",
        Required = true,
    };

    public static readonly Option<string> Class = new("--class")
    {
        Description = "The partition class.",
        HelpName = "NAME",
        DefaultValueFactory = _ => "default",
    };

    /// <summary>Returns null after recording an error.</summary>
    public static PartitionRequest? Read(ParseResult parsed, int? replicasThere, Faults faults)
    {
        ErasureCode? code = ReadCode(parsed.GetValue(Coding), faults);
        if (code is not null && parsed.GetValue(Replicas) is not null)
        {
            faults.Add("--coding and --replicas exclude each other.");
        }

        return ClusterArguments.Size(parsed.GetValue(Capacity)!, "--partition-capacity", faults) is { } bytes
            ? new PartitionRequest(
                parsed.GetValue(Count),
                parsed.GetValue(Replicas) ?? replicasThere ?? DefaultReplicas,
                bytes,
                parsed.GetValue(Class)!)
            {
                Coding = code,
            }
            : null;
    }

    /// <summary>Returns null without a text, or after recording an error.</summary>
    public static ErasureCode? ReadCode(string? text, Faults faults)
    {
        if (text is not null && ErasureCode.TryParse(text, out ErasureCode code))
        {
            return code;
        }

        if (text is not null)
        {
            faults.Add($"--coding: '{text}' is not K+M, with K from {ErasureCode.DataMin} to {ErasureCode.DataMax} "
                + $"and M from {ErasureCode.ParityMin} to {ErasureCode.ParityMax}.");
        }

        return null;
    }
}
