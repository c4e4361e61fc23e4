using System.Globalization;
using Ambry.S3.Auth;
using Ambry.S3.Locks;
using Ambry.S3.Tags;

namespace Ambry.S3.Requests;

/// <summary>
/// Rewrites values that only MinIO takes into AWS's spelling, before policies and operations read them. Allocates
/// nothing for other requests. Stateless.
/// </summary>
public static class LooseSpellings
{
    private static readonly string[] TagConditions =
        ["If-Match", "If-None-Match", "x-amz-copy-source-if-match", "x-amz-copy-source-if-none-match"];

    private static readonly string[] LockHeaders = [LockValues.ModeHeader, LockValues.LegalHoldHeader];

    /// <summary>Takes "//" for the list of buckets, which a client asks for if its endpoint ends in a slash.</summary>
    public static S3Target ParseTarget(S3Request request, IReadOnlyList<string> domains) =>
        request is { Method: "GET", Target: "//" }
        && S3Target.Parse(request with { Target = "/" }, domains) is { Bucket: null } service
            ? service
            : S3Target.Parse(request, domains);

    /// <summary>
    /// Removes an Authorization header of another scheme from a presigned request. A browser adds the login of a proxy
    /// or an application to every request. The link alone decides.
    /// </summary>
    public static S3Request DropForeignLogin(S3Request request, S3Query query)
    {
        ArgumentNullException.ThrowIfNull(request);
        return request.Headers["Authorization"] is { } login && !login.StartsWith("AWS", StringComparison.Ordinal)
            && AuthParameters.KindOf(query) is not (false, false)
                ? request.WithHeader("Authorization", value: null)
                : request;
    }

    public static S3Request CorrectHeaders(S3Request request)
    {
        ArgumentNullException.ThrowIfNull(request);
        foreach (var name in TagConditions)
        {
            if (request.Headers[name] is ['"', '"', _, .., '"', '"'] tag && !tag.Contains(','))
            {
                request = request.WithHeader(name, tag[1..^1]);
            }
        }

        foreach (var name in LockHeaders)
        {
            if (request.Headers[name] is { } word && word.AsSpan().ContainsAnyInRange('a', 'z'))
            {
                request = request.WithHeader(name, word.ToUpperInvariant());
            }
        }

        if (request.Headers[TaggingHeader.Name] is { } tags && tags.AsSpan().Trim().Contains(' '))
        {
            request = request.WithHeader(TaggingHeader.Name, tags.Trim().Replace(" ", "%20", StringComparison.Ordinal));
        }

        const string Encryption = "x-amz-server-side-encryption";
        return request.Headers[Encryption] == "aes256" ? request.WithHeader(Encryption, "AES256") : request;
    }

    /// <summary>Not for deletions: one with an empty version id must not remove the current version.</summary>
    public static S3Target CorrectQuery(S3Target target)
    {
        ArgumentNullException.ThrowIfNull(target);
        foreach (var parameter in target.Query.AsSpan())
        {
            if (Correct(parameter) is not null)
            {
                var pieces = target.Query.Parameters.Select(one => Correct(one) ?? $"{one.RawName}={one.RawValue}");
                return target.WithQuery(S3Query.Parse(string.Join('&', pieces)));
            }
        }

        return target;
    }

    /// <summary>Null keeps the parameter, and an empty text removes it.</summary>
    private static string? Correct(S3QueryParameter parameter) => (parameter.Name, parameter.Value) switch
    {
        ("versionId", "") or ("list-type", not ("" or "1" or "2")) => "",
        ("encoding-type", "URL" or "Url") => "encoding-type=url",
        ("max-keys" or "max-uploads" or "max-parts", var text)
            when long.TryParse(text, CultureInfo.InvariantCulture, out var count) && count > int.MaxValue =>
            $"{parameter.Name}=2147483647",
        _ => null,
    };
}
