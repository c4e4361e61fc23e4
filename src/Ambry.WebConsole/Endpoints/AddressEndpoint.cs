using Ambry.Access;
using Ambry.Configuration;
using Ambry.S3.Auth;

namespace Ambry.WebConsole.Endpoints;

/// <summary>Names the addresses under which a visitor without a key finds an object or a website. Stateless.</summary>
internal static class AddressEndpoint
{
    /// <summary>The decision is that for an unsigned request from the caller's own machine.</summary>
    public static async Task FindAsync(ConsoleCall call, ConsoleSettings settings, WebsiteSettings website)
    {
        (string bucket, string key) = ($"{call.Http.Request.Query["bucket"]}", $"{call.Http.Request.Query["key"]}");
        string[] origin = ShareEndpoint.FindPublicOrigin(call, settings).Split("://");
        var keys = ConditionValues.OfConnection(call.Now, call.Origin.Address, origin[0] == Uri.UriSchemeHttps)
            .With(call.Keys.Forwarding);

        // Browsers would remove such a segment, and reach another object.
        bool isPublic = key.Length > 0 && !key.Split('/').Any(segment => segment is "." or "..")
            && await call.Backend.S3.Explainer.IsAllowedAsync(
                Principal.Anonymous, "s3:GetObject", $"{bucket}/{key}", keys, call.Aborted);
        string target = new UnsignedRequest("GET", origin[1], $"{bucket}/{key}").Target;
        string host = bucket.Contains('.') || website.Domains is [] ? bucket : $"{bucket}.{website.Domains[0]}";
        await call.AnswerAsync(new
        {
            Object = isPublic ? $"{origin[0]}://{origin[1]}{target}" : null,
            Website = website.Listen is { } listen ? $"{(listen with { Host = host }).Url}/" : null,
        });
    }
}
