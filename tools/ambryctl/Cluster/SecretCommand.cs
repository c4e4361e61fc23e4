using System.CommandLine;
using Ambry.Protocol;

namespace Ambry.Control.Cluster;

/// <summary>`ambryctl cluster secret`: generates a cluster's first or next secret. Never prints a secret.</summary>
internal static class SecretCommand
{
    private static readonly Option<string> Out = new("--out")
    {
        Description = "The file to write, for you alone to read; it must not be there yet.",
        HelpName = "FILE",
        Required = true,
    };

    private static readonly Option<string> GatewayOf = new("--gateway-of")
    {
        Description = "The file of the cluster's secret: what is written is for gateways, which may ask for less than "
            + "nodes do and cannot pass for one.",
        HelpName = "FILE",
    };

    public static Command Create(ControlStreams io)
    {
        var command = new Command(
            "secret",
            "Make a secret that the processes of a cluster prove to each other that they belong. Copy the file to each "
            + "machine, and name it in node.json as clusterSecret.file.")
        {
            Out, GatewayOf,
        };
        command.SetAction((parsed, token) => RunAsync(parsed, io, token));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        string file = parsed.GetValue(Out)!;
        string secret = parsed.GetValue(GatewayOf) is { } cluster
            ? (await SecretFile.ReadAsync(cluster, token)).ToGatewayText()
            : ClusterSecret.NewText();
        await SecretFile.WriteAsync(file, secret, token);
        io.Result.Set("file", file);
        io.Output.WriteLine(file);
        return 0;
    }
}
