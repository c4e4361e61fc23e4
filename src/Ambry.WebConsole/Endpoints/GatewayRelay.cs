using System.Security.Cryptography;
using Ambry.Identity.Query;
using Ambry.S3.Auth;
using Ambry.WebConsole.Sessions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;

namespace Ambry.WebConsole.Endpoints;

/// <summary>
/// Signs a page's request with its user's key and hands it to the gateway, which verifies, authorizes and logs it
/// like any other. Stateless.
/// </summary>
internal static class GatewayRelay
{
    /// <summary>The bucket and key. In the URL's path, browsers and proxies would resolve "..", "." and "//".</summary>
    private const string PathParameter = "path";

    /// <summary>The type under which a preview is shown; without it a browser saves the object.</summary>
    private const string PreviewParameter = "preview";

    /// <summary>An address is never a bucket's virtual host.</summary>
    public const string Host = "127.0.0.1";

    private static readonly string[] PreviewTypes =
    [
        "image/png", "image/jpeg", "image/gif", "image/webp", "image/avif", "image/svg+xml", "video/mp4", "video/webm",
        "audio/mpeg", "audio/ogg", "audio/wav", "audio/flac", "application/pdf",
    ];

    public static bool HasTicket(ConsoleCall call, StoredSession session, string? ticket) => !call.IsFromScript
        && Secrets.AreEqual(
            ConsoleSession.TicketFor($"{call.Http.Request.Query[PathParameter]}", session.Token), ticket);

    public static Task CallS3Async(ConsoleCall call)
    {
        (HttpContext http, IQueryCollection query) = (call.Http, call.Http.Request.Query);
        (string path, string preview) = ($"{query[PathParameter]}", $"{query[PreviewParameter]}");
        call.AllowBody(bytesMax: null);
        Rewrite(call, new UnsignedRequest(http.Request.Method, Host, path)
        {
            Query =
            [
                .. query.Where(one => one.Key is not (PathParameter or PreviewParameter or ConsoleCall.TokenParameter))
                    .Select(pair => KeyValuePair.Create(pair.Key, $"{pair.Value}")),
            ],
        });
        http.Response.Headers.CacheControl = default;
        http.Response.OnStarting(() =>
        {
            Confine(call, path, preview);
            return Task.CompletedTask;
        });
        return call.Backend.S3.InvokeAsync(http);
    }

    public static async Task CallIamAsync(ConsoleCall call)
    {
        call.AllowBody(QueryEndpoint.BodyBytesMax);
        var request = new UnsignedRequest("POST", Host, "") { Service = QueryService.Iam.Name };
        Rewrite(call, request, await QueryEndpoint.ReadBodyAsync(call.Http));
        await call.Backend.Query.InvokeAsync(call.Http);
    }

    /// <summary>Turns the request into a signed one of IAM or of MinIO's admin API.</summary>
    public static void Rewrite(ConsoleCall call, UnsignedRequest wanted, byte[] body)
    {
        (call.Http.Request.Method, call.Http.Request.Body) = (wanted.Method, new MemoryStream(body));
        call.Http.Features.Set(new ConsoleMark());
        Rewrite(call, wanted with { PayloadHash = Convert.ToHexStringLower(SHA256.HashData(body)) });
    }

    /// <summary>Whether a document of this type runs no script in its origin.</summary>
    public static bool IsPassive(string? type) => type != "image/svg+xml" && PreviewTypes.Contains(type);

    public static void SaveAs(HttpResponse response, string name)
    {
        var disposition = new ContentDispositionHeaderValue("attachment");
        disposition.SetHttpFileName(ArchiveNames.Clean(name));
        response.Headers.ContentDisposition = disposition.ToString();
        response.ContentType = "application/octet-stream";
    }

    private static void Rewrite(ConsoleCall call, UnsignedRequest wanted)
    {
        HttpRequest request = call.Http.Request;

        // With an Origin, a bucket's CORS rules would apply to the console's responses.
        foreach (string name in (string[])["Cookie", "Origin", "Referer", ConsoleCall.TokenHeader])
        {
            request.Headers.Remove(name);
        }

        var covered = request.Headers.Where(pair => pair.Key.StartsWith("x-amz-", StringComparison.OrdinalIgnoreCase))
            .Select(pair => KeyValuePair.Create(pair.Key, $"{pair.Value}"));
        foreach ((string name, string value) in call.Signatures.SignHeaders(wanted, covered))
        {
            request.Headers[name] = value;
        }

        string target = wanted.Target;
        call.Http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = target;
        request.Path = new PathString("/" + wanted.Path);
        request.QueryString = new QueryString(wanted.Query.Count == 0 ? null : target[target.IndexOf('?')..]);
    }

    /// <summary>An object's stored headers never decide how the browser treats it in the console's origin.</summary>
    private static void Confine(ConsoleCall call, string path, string preview)
    {
        HttpResponse response = call.Http.Response;
        bool isContent = !call.IsFromScript && response.StatusCode < StatusCodes.Status300MultipleChoices;
        response.Headers["X-Console-Ticket"] = ConsoleSession.TicketFor(path, call.Session.Token);
        response.Headers["X-Stored-Cache-Control"] = response.Headers.CacheControl;
        ResponsePolicy.Apply(
            response, isContent && preview == "application/pdf" ? ResponsePolicy.Pdf : ResponsePolicy.Data);
        if (isContent && PreviewTypes.Contains(preview))
        {
            (response.ContentType, response.Headers.ContentDisposition) = (preview, "inline");
        }
        else if (isContent)
        {
            SaveAs(response, path[(path.LastIndexOf('/') + 1)..]);
        }
    }
}
