using Ambry.Admin;
using Ambry.Server;
using Microsoft.AspNetCore.Http;

namespace Ambry.Host.Serving;

/// <summary>POST /disks/replace?path=PATH admits the disk that is now mounted in the place of a failed one.</summary>
internal static class DiskReplaceRoute
{
    /// <summary>Each replica of the disk is created with several syncs.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    public static AdminRoute Create(Func<ServerNode?> node) =>
        new("POST", "/disks/replace", StorageRoutes.On(() => node()?.Storage, (call, _) => AnswerAsync(call, node()!)))
        {
            Limit = Limit,
        };

    private static async Task AnswerAsync(AdminCall call, ServerNode node)
    {
        string path = call.Context.Request.Query["path"].ToString();
        (int status, string line) = (StatusCodes.Status409Conflict, "");
        try
        {
            DiskReplacement outcome = await node.Storage!.ReplaceDiskAsync(path, call.Token);
            await node.Fence.AdvanceAsync();
            (status, line) = outcome switch
            {
                DiskReplacement.Replaced => (StatusCodes.Status200OK, $"the disk at {path} is in service"),
                DiskReplacement.UnknownPath => (StatusCodes.Status404NotFound, "this node has replicas only at "
                    + string.Join(", ", node.Storage.Disks.Select(disk => disk.MountPath))),
                DiskReplacement.NotFailed => (status, $"the disk at {path} has not failed"),
                DiskReplacement.NotMounted => (status, $"nothing is mounted at {path}: mount the new disk first"),
                _ => (status, $"the old disk at {path} has pending calls: restart this node first"),
            };
        }
        catch (IOException fault)
        {
            line = fault.Message;
        }

        await call.LineAsync(status, line);
    }
}
