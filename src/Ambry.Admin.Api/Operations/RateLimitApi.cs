using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api.Operations;

/// <summary>The rate limits of keys, users, accounts and buckets.</summary>
public static class RateLimitApi
{
    public static readonly AdminOperation<NoRequest, RateLimitList> List =
        new("GET /rate-limits", "ambry:ListRateLimits", OperatorRight.Read, "Lists the rate limits.")
        {
            Page = "rate-limits.md",
        };

    public static readonly AdminOperation<SetRateLimitRequest, TextLine> Set = new(
        "POST /rate-limits",
        "ambry:PutRateLimit",
        OperatorRight.Operate,
        "Replaces the rate limit of a key, user, account or bucket.")
    {
        BodyBytesMax = AdminOperation.SmallBodyBytesMax,
        Malformed = AdminError.Invalid(
            "a rate limit needs a scope (key, user, account or bucket), a name, and at least one of requests "
            + "(from 1), upload and download (sizes from 16KiB)"),
    };

    public static readonly AdminOperation<RemoveRateLimitRequest, TextLine> Remove =
        new("DELETE /rate-limits", "ambry:PutRateLimit", OperatorRight.Operate, "Removes a rate limit.");
}

public sealed record RateLimitList(IReadOnlyList<ListedRateLimit> Limits);

/// <summary>Requests and bytes a second at each gateway; null is unlimited.</summary>
/// <param name="Exists">False if the key, user, account or bucket is gone.</param>
public sealed record ListedRateLimit(
    string Scope, string Name, long? Requests, long? Upload, long? Download, bool Exists);

/// <summary>A rate that is left out is lifted.</summary>
/// <param name="Scope">key, user, account or bucket.</param>
/// <param name="Name">For a user, any name of a person.</param>
/// <param name="Upload">A whole number, or a size such as 10MiB.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record SetRateLimitRequest(
    string Scope,
    string Name,
    [property: JsonConverter(typeof(NumberOrTextConverter))] string? Requests,
    [property: JsonConverter(typeof(NumberOrTextConverter))] string? Upload,
    [property: JsonConverter(typeof(NumberOrTextConverter))] string? Download);

public sealed record RemoveRateLimitRequest(string Scope, string Name);

[JsonSerializable(typeof(RateLimitList))]
[JsonSerializable(typeof(SetRateLimitRequest))]
[JsonSerializable(typeof(RemoveRateLimitRequest))]
internal sealed partial class RateLimitJson : JsonSerializerContext;
