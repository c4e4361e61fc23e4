using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;

namespace Ambry.Control;

/// <summary>`ambryctl disk replace`: tells a node that a new disk is mounted in the place of a failed one.</summary>
internal static class DiskCommand
{
    private static readonly Argument<string> MountPath = new("path")
    {
        Description = "The mount path, as in the cluster map. --admin names the node that has it.",
    };

    [TopLevelVerb("disk")]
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
            await target.PrintAsync(StorageApi.ReplaceDisk, new DiskRequest(path), token);
            io.Result.Set("path", path);
            return 0;
        });
        return new Command("disk", "Replace a disk of a cluster with its own map.") { replace };
    }
}
