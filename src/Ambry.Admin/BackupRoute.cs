using Ambry.Metadata;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>
/// GET /mapping/backup streams an online backup of the metadata store, one at a time. A failed backup aborts the
/// response, and restore rejects a truncated file.
/// </summary>
internal static class BackupRoute
{
    /// <summary>The server disconnects a stalled client much sooner.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromHours(24);

    /// <param name="store">Returns null until the metadata store is available, or if there is none.</param>
    public static AdminRoute Create(Func<ShardedMetadataStore?> store)
    {
        int running = 0;
        return new AdminRoute("GET", "/mapping/backup", AnswerAsync) { Limit = Limit };

        async Task AnswerAsync(AdminCall call)
        {
            if (store() is not IMetadataBackup metadataStore)
            {
                await call.LineAsync(
                    StatusCodes.Status503ServiceUnavailable,
                    "the metadata store has not answered yet, or there is none here");
            }
            else if (Interlocked.Exchange(ref running, 1) != 0)
            {
                await call.LineAsync(StatusCodes.Status409Conflict, "a backup is being read from here already");
            }
            else
            {
                try
                {
                    await SendAsync(call, metadataStore);
                }
                finally
                {
                    Volatile.Write(ref running, 0);
                }
            }
        }
    }

    private static async Task SendAsync(AdminCall call, IMetadataBackup metadataStore)
    {
        HttpResponse response = call.Context.Response;
        response.ContentType = "application/octet-stream";
        response.Headers.CacheControl = "no-store";
        if (!HttpMethods.IsHead(call.Context.Request.Method))
        {
            await metadataStore.BackupAsync(response.Body, name: null, call.Token);
        }
    }
}
