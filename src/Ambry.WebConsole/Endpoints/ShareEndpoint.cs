using Ambry.Configuration;
using Ambry.Identity.Sts;
using Ambry.S3.Auth;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Logging;

namespace Ambry.WebConsole.Endpoints;

/// <summary>Creates and revokes share links under the public address of S3. Stateless.</summary>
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

    public static async Task CreateAsync(ConsoleCall call, ConsoleSettings settings, ILogger audit)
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
        (string target, string accessKey) = await LinksOf(call).CreateAsync(
            request, link.Seconds, call.Backend.Options.Gateway.Region, call.Aborted);

        // The link is newer than the revocations that were just read, so it would outlive one of this sign-in.
        _ = await call.Session.RefreshAsync(call.Backend, call.Now, call.Aborted) ?? throw ConsoleException.SignedOut();
        DateTimeOffset end = call.Now.AddSeconds(link.Seconds);
        if (EndOfLinks(call) is { } latest && latest < end)
        {
            end = latest;
        }

        Log.LinkCreated(audit, call.Caller.Arn!, accessKey, end, request.Path);
        await call.AnswerAsync(new { Url = origin + target, ExpiresAt = end });
    }

    /// <summary>Ends one link of the caller, or without a URL all of them.</summary>
    public static async Task RevokeAsync(ConsoleCall call, ILogger audit)
    {
        string? url = (await call.ReadAsync<Revoked>()).Url;
        var query = QueryHelpers.ParseQuery(url?.Trim().Split('?', 2)[^1]);
        string accessKey = $"{query.GetValueOrDefault("X-Amz-Credential")}".Split('/')[0];
        if (url is null)
        {
            await LinksOf(call).RevokeAllAsync(call.Aborted);
        }
        else if (!ShareLinks.IsAccessKey(accessKey) || !query.TryGetValue("X-Amz-Security-Token", out var token))
        {
            throw new ConsoleException(
                StatusCodes.Status400BadRequest, "This is no revocable share link. It ends only with its access key.");
        }
        else if (!await LinksOf(call).TryRevokeAsync(accessKey, $"{token}", call.Aborted))
        {
            throw new ConsoleException(StatusCodes.Status403Forbidden, "This is not a valid link of yours.");
        }

        Log.LinkRevoked(audit, call.Caller.Arn!, url is null ? "all its share links" : $"the share link {accessKey}");
        call.Http.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    /// <inheritdoc cref="ShareLinks.EndOf"/>
    public static DateTimeOffset? EndOfLinks(ConsoleCall call) =>
        ShareLinks.EndOf(call.Session.Credential, call.Backend.Iam);

    private static ShareLinks LinksOf(ConsoleCall call) =>
        new(call.Backend.SessionKeys, call.Backend.Iam, call.Session.Credential, call.Now);

    private sealed record Revoked(string? Url);

    private sealed record Link(string Bucket, string Key, int Seconds, string? VersionId = null);
}
