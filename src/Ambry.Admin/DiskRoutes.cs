using Ambry.Server;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>
/// GET /disks/check?path=PATH returns 200 when the path is usable as a mount path, else 409 with the reason. Called
/// before a disk is added to the map.
/// </summary>
internal static class DiskRoutes
{
    public static AdminRoute Create(Func<StorageNode?> storage) =>
        new("GET", "/disks/check", StorageRoutes.On(storage, (call, _) => AnswerAsync(call)));

    private static Task AnswerAsync(AdminCall call)
    {
        string path = call.Context.Request.Query["path"].ToString();
        if (path.Length == 0)
        {
            return call.BadRequestAsync("which one? ?path=PATH");
        }

        // A relative path is a folder of the process and is created when missing.
        return !Path.IsPathRooted(path) || Directory.Exists(path)
            ? call.LineAsync(StatusCodes.Status200OK, "there")
            : call.LineAsync(StatusCodes.Status409Conflict, $"{path} is no folder on this node: mount the disk first");
    }
}
