using Ambry.Metadata;
using Microsoft.AspNetCore.Http;

namespace Ambry.Host.Admin;

/// <summary>
/// GET /mapping/backup answers the whole mapping as a file, while clients go on; one at a time. What cannot be brought
/// to its end is cut off, and a file that is cut off is refused by whoever restores it.
/// </summary>
internal static class BackupRoute
{
    /// <summary>A reader that stops reading is cut off much sooner, by the server.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromHours(24);

    /// <param name="store">Null until the mapping answers, and where there is none.</param>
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
