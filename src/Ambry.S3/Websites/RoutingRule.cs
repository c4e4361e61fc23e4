using System.Globalization;
using System.Text.RegularExpressions;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.S3.Websites;

/// <summary>One redirect of a website, with its condition. Immutable.</summary>
/// <param name="Prefix">Empty for all keys.</param>
/// <param name="ErrorStatus">Null for a rule that applies before the object is read.</param>
public sealed partial record RoutingRule(string Prefix, int? ErrorStatus, int Status)
{
    private const int ReplacementLengthMax = 1024;

    public string? HostName { get; init; }

    public string? Protocol { get; init; }

    public string? NewPrefix { get; init; }

    public string? NewKey { get; init; }

    /// <summary>Returns the Location. It is relative if the rule changes neither the host nor the protocol.</summary>
    /// <param name="key">Begins with <see cref="Prefix"/>.</param>
    /// <param name="query">Empty, or the request's with its question mark.</param>
    /// <param name="ownHost">The host name that chose the bucket.</param>
    public string Locate(string key, string query, string ownHost, bool isSecure)
    {
        // A replacement may have a query or a fragment, as single-page applications need. A visitor's key may not.
        var rest = NewKey is not null ? WebsiteUrls.Escape(NewKey)
            : NewPrefix is not null ? WebsiteUrls.Escape(NewPrefix) + WebsiteUrls.EscapeKey(key[Prefix.Length..])
            : WebsiteUrls.EscapeKey(key);

        // A slash that the rule puts first means the root. Any other belongs to the key.
        var isRooted = (NewKey ?? NewPrefix) is ['/', ..] || (NewPrefix is "" && Prefix is [.., not '/']);
        rest = (isRooted ? rest.TrimStart('/') : rest)
            + (rest.AsSpan().ContainsAny('?', '#') ? "" : WebsiteUrls.Escape(query));
        return HostName is null && Protocol is null
            ? WebsiteUrls.Rooted(rest)
            : $"{Protocol ?? (isSecure ? "https" : "http")}://{HostName ?? ownHost}/{rest}";
    }

    internal static RoutingRule Read(XmlTree? condition, XmlTree redirect)
    {
        condition?.WithOnly("KeyPrefixEquals", "HttpErrorCodeReturnedEquals");
        redirect.WithOnly("HostName", "Protocol", "ReplaceKeyPrefixWith", "ReplaceKeyWith", "HttpRedirectCode");
        var rule = new RoutingRule(
            condition?["KeyPrefixEquals"]?.Text ?? "",
            ReadStatus(condition?["HttpErrorCodeReturnedEquals"], 400, 599),
            ReadStatus(redirect["HttpRedirectCode"], 301, 308) ?? 301)
        {
            HostName = redirect["HostName"]?.Text,
            Protocol = redirect["Protocol"]?.Text,
            NewPrefix = redirect["ReplaceKeyPrefixWith"]?.Text,
            NewKey = redirect["ReplaceKeyWith"]?.Text,
        };
        var fault = condition?.Children.Count == 0 || redirect.Children.Count == 0
                ? "A Condition or Redirect cannot be empty."
            : rule is { NewPrefix: not null, NewKey: not null }
                ? "You can only define ReplaceKeyPrefix or ReplaceKey but not both."
            : (rule.NewPrefix ?? rule.NewKey)?.Length > ReplacementLengthMax
                ? $"A replacement has at most {ReplacementLengthMax} characters."
            : rule.Protocol is not (null or "http" or "https") ? "Invalid protocol, protocol can be http or https."
            : rule.HostName is { } host && !HostPattern().IsMatch(host) ? "The HostName is not well formed."
            : null;
        return fault is null ? rule : throw new S3Exception(S3Errors.InvalidRequest, fault);
    }

    private static int? ReadStatus(XmlTree? element, int min, int max) => element is null ? null
        : int.TryParse(element.Text, CultureInfo.InvariantCulture, out var status) && status >= min && status <= max
            ? status
        : throw new S3Exception(S3Errors.InvalidRequest, $"{element.Name} must be a status from {min} to {max}.");

    /// <summary>A host, perhaps with a port and a path.</summary>
    [GeneratedRegex(@"\A([A-Za-z0-9._-]{1,255}|\[[0-9A-Fa-f:.]{2,45}\])(:[0-9]{1,5})?(/[A-Za-z0-9._~%/-]{0,1024})?\z")]
    private static partial Regex HostPattern();
}
