using Ambry.Configuration;
using Ambry.S3.Auth;
using Microsoft.AspNetCore.Http;

namespace Ambry.WebConsole.Endpoints;

/// <summary>Creates presigned URLs under the public address of S3. Stateless.</summary>
internal static class ShareEndpoint
{
    /// <summary>A listener on all addresses is taken to be on the console's host.</summary>
    public static string FindPublicOrigin(ConsoleCall call, ConsoleSettings settings)
    {
        ListenAddress listen = call.Backend.Options.Listen;
        bool isEverywhere = listen.ClientUrl != listen.Url && call.Http.Request.Host.HasValue;
        Uri url = settings.S3Url
            ?? new Uri(isEverywhere ? (listen with { Host = call.Http.Request.Host.Host }).Url : listen.ClientUrl);
        string host = url.HostNameType == UriHostNameType.Dns ? url.IdnHost : url.Host;
        return url.IsDefaultPort ? $"{url.Scheme}://{host}" : $"{url.Scheme}://{host}:{url.Port}";
    }

    public static async Task CreateAsync(ConsoleCall call, ConsoleSettings settings)
    {
        Link link = await call.ReadAsync<Link>();
        double secondsMax = call.Backend.Options.Gateway.Signatures.PresignedLifeMax.TotalSeconds;
        if (link.Seconds < 1 || link.Seconds > secondsMax)
        {
            throw new ConsoleException(StatusCodes.Status400BadRequest, $"A link lasts 1 to {secondsMax} seconds.");
        }

        if (link.Key.Length == 0 || link.Key.Split('/').Any(segment => segment is "." or ".."))
        {
            throw new ConsoleException(
                StatusCodes.Status400BadRequest,
                "Browsers remove the segments '.' and '..' from a link. Copy the object to a key without them.");
        }

        string origin = FindPublicOrigin(call, settings);
        var request = new UnsignedRequest("GET", origin.Split("://")[1], $"{link.Bucket}/{link.Key}")
        {
            Query = link.VersionId is { } id ? [new("versionId", id)] : [],
        };
        DateTimeOffset end = call.Now.AddSeconds(link.Seconds);
        await call.AnswerAsync(new
        {
            Url = origin + call.Signatures.Presign(request, link.Seconds),
            ExpiresAt = call.Caller.ExpiresAt < end ? call.Caller.ExpiresAt : end,
        });
    }

    private sealed record Link(string Bucket, string Key, int Seconds, string? VersionId = null);
}
