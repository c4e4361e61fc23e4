using System.Text;
using Ambry.Access;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Minio;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Auth;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Requests;
using Ambry.S3.Websites;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Websites;

/// <summary>
/// Turns a request of the website listener into anonymous GetObject or HeadObject calls. Each key that it tries is
/// authorized by itself, and a visitor learns of an absence only where the key would be public. Thread safe.
/// </summary>
internal sealed class WebsiteEndpoint(
    IObjectStore store,
    ObjectRules rules,
    Authorizer authorizer,
    OperationHandlers handlers,
    Cors cors,
    GatewayOptions options)
{
    /// <summary>All other headers, and the query, mean nothing to a website.</summary>
    private static readonly string[] ReadHeaders =
        ["Range", "If-Range", "If-Match", "If-None-Match", "If-Modified-Since", "If-Unmodified-Since"];

    private static readonly S3Error Found = new("Found", StatusCodes.Status302Found, "Resource Found");
    private static readonly S3Authentication Anonymous = S3Authentication.Unsigned(Principal.Anonymous);
    private static readonly S3Operation Get = S3OperationTable.Find(S3OperationKind.GetObject);
    private static readonly S3Operation Head = S3OperationTable.Find(S3OperationKind.HeadObject);
    private static readonly S3Operation Preflight = S3OperationTable.Find(S3OperationKind.CorsPreflight);

    private readonly LeadingSlashes _slashes = new(store, options);

    public async Task RunAsync(S3Call call, WebsiteVisit visit)
    {
        try
        {
            await ServeAsync(call, visit);
        }
        catch (S3Exception fault) when (fault.Error.Status >= 400 && HttpMethods.IsHead(call.Http.Request.Method))
        {
            // There is no page that could name the cause.
            throw new S3Exception(fault.Error) { Headers = [.. fault.Headers, .. WebsiteVisit.HeadersOf(fault.Error)] };
        }
    }

    private async Task ServeAsync(S3Call call, WebsiteVisit visit)
    {
        Read(call, visit);
        var site = await FindSiteAsync(call);
        call.CorsRules = await cors.FindRulesAsync(call.BucketName, call);
        Cors.Apply(call);
        if (call.Operation.Kind == S3OperationKind.CorsPreflight)
        {
            await handlers.HandleAsync(call);
            return;
        }

        var (asked, key) = (call.Target, call.Target.KeyText);
        if (site.FindRule(key, status: null) is { } rule)
        {
            Follow(call, rule, key);
            return;
        }

        try
        {
            await SendAsync(call, IsFolder(key) ? key + site.IndexSuffix : key);
        }
        catch (S3Exception fault) when (fault.Error.Status >= 400 && !call.Http.Response.HasStarted)
        {
            if (!await TryRecoverAsync(call, site, key, fault.Error))
            {
                throw;
            }
        }
        finally
        {
            // The logs name the key that the visitor asked for.
            call.Target = asked;
        }
    }

    private static bool IsFolder(string key) => key is "" || key.EndsWith('/');

    private static string QueryOf(S3Call call) =>
        call.Request.Target.Split('?', 2) is [_, { Length: > 0 } query] ? $"?{query}" : "";

    /// <summary>
    /// For a read that is authorized. Under a policy on tags, a 404 would distinguish missing keys from private ones.
    /// </summary>
    private static bool IsPublicButUnlisted(S3Call call) => call.Access.Policy is not { ReadsObjectTags: true }
        && call.Permissions.HideAbsence(call, call.TargetFor(call.Target.Key)) is not null;

    private void Read(S3Call call, WebsiteVisit visit)
    {
        var received = RequestReader.Read(call.Http, options.HeaderBytesMax);
        call.Shares!.CloseIfLong(call.Http, received);
        call.Target = S3Target.ParseWebsite(received, visit.Domains);
        call.Request = received with { Headers = new S3Headers() };
        foreach (var name in ReadHeaders)
        {
            if (received.Headers[name] is { } value)
            {
                call.Request.Headers.Add(name, value);
            }
        }

        call.Authentication = Anonymous;
        call.Operation = received.Method switch
        {
            "GET" => Get,
            "HEAD" => Head,
            "OPTIONS" => Preflight,
            _ => throw new S3Exception(S3Errors.MethodNotAllowed)
            {
                Extras = [new("Method", received.Method), new("ResourceType", "OBJECT")],
                Headers = [new("Allow", "GET, HEAD")],
            },
        };
    }

    /// <summary>A missing bucket gets the same error: anonymous callers do not learn which buckets exist.</summary>
    private async ValueTask<WebsiteConfiguration> FindSiteAsync(S3Call call)
    {
        var found = await store.FindBucketAsync(call.BucketName, call.Aborted);
        call.FoundBucket = found.Error == ObjectError.NoSuchBucket ? null : found.Require(call);
        return (call.FoundBucket is { } bucket ? await rules.Website.FindAsync(bucket, call.Aborted) : null)
            ?? throw Documents.BucketDocument.Absent(call, S3Errors.NoSuchWebsiteConfiguration);
    }

    private async ValueTask AuthorizeAsync(S3Call call, string key)
    {
        (call.Prefetched, call.Keys, call.IsAllowedByAcl) = (null, null, false);
        call.Target = call.Target.WithKey(Encoding.UTF8.GetBytes(key));
        await _slashes.RetargetAsync(call);
        await authorizer.CheckAsync(call);
    }

    private async Task SendAsync(S3Call call, string key)
    {
        await AuthorizeAsync(call, key);
        if (call.Rates?.WithBuckets(call).Admit(call) is { } refusal)
        {
            throw refusal;
        }

        call.DefaultCacheControl = await rules.CacheDefaults.FindAsync(call.Approved, call.Target, call.Aborted);
        try
        {
            await handlers.HandleAsync(call);
        }
        catch (S3Exception fault) when (fault.Error == S3Errors.NoSuchKey && IsPublicButUnlisted(call))
        {
            // The fault's headers would show a delete marker.
            call.Website!.IsUnlisted = true;
            throw new S3Exception(S3Errors.NoSuchKey) { Extras = [new("Key", key)] };
        }
        catch (S3Exception fault) when (Authorizer.MayReplace(fault))
        {
            await authorizer.ReplaceFaultAsync(call, fault);
            throw;
        }
    }

    /// <summary>Tries a similar key, the rules for errors and the error document, in this order.</summary>
    private async Task<bool> TryRecoverAsync(S3Call call, WebsiteConfiguration site, string key, S3Error error)
    {
        var isAbsent = error.Status is StatusCodes.Status403Forbidden or StatusCodes.Status404NotFound;

        // Release 0.3.0 answers 403 for such a key, so a site may rely on its rule for that status.
        var rule = site.FindRule(key, error.Status)
            ?? (call.Website!.IsUnlisted ? site.FindRule(key, StatusCodes.Status403Forbidden) : null);
        if (isAbsent && await FindSimilarAsync(call, site, key) is { } similar)
        {
            var path = WebsiteUrls.Rooted(WebsiteUrls.EscapeKey(similar));
            WebsiteVisit.Redirect(call, Found.Status, path + WebsiteUrls.Escape(QueryOf(call)));
            WebsiteVisit.NameCause(call, Found);
        }
        else if (rule is not null)
        {
            Follow(call, rule, key);
        }
        else
        {
            return isAbsent && site.ErrorKey is { } document && await TrySendErrorAsync(call, document, error);
        }

        // The object may exist a moment later.
        call.Http.Response.Headers.CacheControl = "no-store";
        return true;
    }

    /// <summary>Tries the key as a folder, and then with each plus as the space that it is at AWS.</summary>
    private async Task<string?> FindSimilarAsync(S3Call call, WebsiteConfiguration site, string key)
    {
        var target = call.Request.Target.Split('?')[0].Replace("+", "%20", StringComparison.Ordinal);
        var spaced = key.Contains('+', StringComparison.Ordinal)
            ? S3Target.ParseWebsite(call.Request with { Target = target }, call.Website!.Domains).KeyText
            : key;
        string[] names = IsFolder(key) ? [spaced] : [$"{key}/", spaced, $"{spaced}/"];
        foreach (var name in names.Except([key]))
        {
            if (await IsReadableAsync(call, IsFolder(name) ? name + site.IndexSuffix : name))
            {
                return name;
            }
        }

        return null;
    }

    private async Task<bool> IsReadableAsync(S3Call call, string key)
    {
        try
        {
            await AuthorizeAsync(call, key);
            (await store.FindTargetAsync(call)).Require(call);
            return true;
        }
        catch (S3Exception refusal) when (refusal.Error.Status < 500)
        {
            return false;
        }
    }

    private async Task<bool> TrySendErrorAsync(S3Call call, string document, S3Error error)
    {
        (call.Website!.Error, call.ErrorCode) = (error, error.Code);
        call.Request = call.Request with { Headers = new S3Headers() };
        try
        {
            await SendAsync(call, document);
            return true;
        }
        catch (S3Exception fault) when (!call.Http.Response.HasStarted)
        {
            call.Website.DocumentFault = fault;
            return false;
        }
    }

    private void Follow(S3Call call, RoutingRule rule, string key)
    {
        var host = call.Website!.Domains.Select(domain => $"{call.BucketName}.{domain}")
            .FirstOrDefault(name => name.Equals(call.Http.Request.Host.Host, StringComparison.OrdinalIgnoreCase));
        var location = rule.Locate(key, QueryOf(call), host ?? call.BucketName, call.FindOrigin(options).IsSecure);
        WebsiteVisit.Redirect(call, rule.Status, location);
        WebsiteVisit.AddSurrogateKeys(call);
    }
}
