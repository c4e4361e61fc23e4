using Ambry.Protocol;
using Ambry.Server;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>
/// POST /gaps/{blob}/give-up declares a blob that this node's replica is missing lost, so that nothing waits for it.
/// /cluster/status lists the gaps.
/// </summary>
internal static class GapRoutes
{
    public static AdminRoute Create(Func<StorageNode?> storage) =>
        new("POST", "/gaps/{}/give-up", StorageRoutes.On(storage, AnswerAsync));

    private static async Task AnswerAsync(AdminCall call, StorageNode node)
    {
        if (!BlobId.TryParse(call.Names[0], out BlobId id))
        {
            await call.BadRequestAsync("that is not the id of a blob");
            return;
        }

        switch (await node.GiveUpAsync(id, call.Token))
        {
            case PeerError.None:
                await call.LineAsync(StatusCodes.Status200OK, "done");
                break;
            case PeerError.NotFound:
                await call.NotFoundAsync("no gap of this node is that blob's");
                break;
            default:
                await call.LineAsync(
                    StatusCodes.Status503ServiceUnavailable, "it could not be saved; see the log");
                break;
        }
    }
}
