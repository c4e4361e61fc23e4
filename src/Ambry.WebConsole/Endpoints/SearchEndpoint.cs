using Ambry.Admin.Api;
using Ambry.Admin.Handlers;
using Ambry.Gateway.InProcess;

namespace Ambry.WebConsole.Endpoints;

/// <summary>Answers one page of a search with the user's own rights. Stateless.</summary>
internal static class SearchEndpoint
{
    /// <summary>The most rows that the page shows.</summary>
    private const int ObjectsMax = 1000;

    public static async Task FindAsync(ConsoleCall call)
    {
        FindRequest request = await call.ReadAsync<FindRequest>(64 * 1024);
        request = request with { Limit = Math.Min(request.Limit ?? ObjectsMax, ObjectsMax) };
        string accessKey = call.Session.Credential.AccessKey;
        Requester who = call.Backend.S3.ActFor(call.Caller, call.Http, accessKey) with { CountsAsSigned = true };
        await call.AnswerAsync(await FindHandlers.FindAsync(call.Backend.S3, who, request, accessKey, call.Aborted));
    }
}
