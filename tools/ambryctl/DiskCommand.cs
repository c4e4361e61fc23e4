using System.CommandLine;
using System.Text;
using Ambry.Control.Cluster;

namespace Ambry.Control;

/// <summary>`ambryctl disk replace`: tells a node that a new disk is mounted in the place of a failed one.</summary>
internal static class DiskCommand
{
    private static readonly Argument<string> MountPath = new("path")
    {
        Description = "The mount path, as in the cluster map. --admin names the node that has it.",
    };

    [TopLevelVerb]
    public static Command Create(ControlStreams io)
    {
        var replace = new Command("replace", "Use the disk that is now mounted at the path of a failed one.")
        {
            MountPath, AdminTarget.Admin, ClusterOptions.Token,
        };
        replace.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            string path = parsed.GetValue(MountPath)!;
            string route = $"/disks/replace?path={Uri.EscapeDataString(path)}";
            if (await target.TrySendAsync(HttpMethod.Post, route, token) is not { } reply)
            {
                return ControlLine.Failed;
            }

            io.Result.Set("path", path);
            await io.Output.WriteLineAsync(Encoding.UTF8.GetString(reply).TrimEnd());
            return 0;
        });
        return new Command("disk", "The disks of a data node.") { replace };
    }
}
