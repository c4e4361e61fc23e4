using Ambry.Gateway.Documents;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.CrossOrigin;

namespace Ambry.Gateway;

/// <summary>
/// Builds the CORS rule for single-part and multipart browser uploads from the origins that an operator names. The rule
/// has its own ID and coexists with the bucket's other rules. Stateless.
/// </summary>
public static class BrowserUploads
{
    /// <summary>Identifies the rule among the bucket's rules.</summary>
    public const string RuleId = "browser-uploads";

    /// <summary>
    /// Whether a string is a browser origin or an origin pattern: scheme, host and any non-default port. With a path or
    /// a trailing slash it would never match.
    /// </summary>
    public static bool IsOrigin(string text)
    {
        if (text == "*")
        {
            return true;
        }

        var sample = text.Replace('*', 'x');
        return text.AsSpan().Count('*') <= 1
            && Uri.TryCreate(sample, UriKind.Absolute, out var origin)
            && sample.Equals(origin.GetLeftPart(UriPartial.Authority), StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>
    /// Adds the origins for an operator, whom no bucket policy binds. Returns InvalidBucketState when the bucket is at
    /// its rule limit.
    /// </summary>
    /// <exception cref="IOException">The present rules cannot be read.</exception>
    public static async Task<ObjectError> AllowAsync(
        IBucketStore store, BucketRecord bucket, IReadOnlyList<string> origins, CancellationToken token)
    {
        var cors = new CorsDocument(store);
        return Allow(await cors.FindStoredAsync(bucket, token), origins) is { } rules
            ? (await cors.StoreAsync(bucket.Ref, rules, token)).Error
            : ObjectError.InvalidBucketState;
    }

    /// <summary>
    /// Returns the bucket's CORS document with these upload origins added; null when the bucket is at its rule limit.
    /// </summary>
    /// <param name="present">The bucket's current document; null for none.</param>
    internal static ReadOnlyMemory<byte>? Allow(ReadOnlyMemory<byte>? present, IReadOnlyList<string> origins)
    {
        var rules = present is { } document ? CorsConfiguration.Parse(document).Rules : [];
        var before = rules.Where(rule => rule.Id == RuleId).SelectMany(rule => rule.Origins);
        var uploads = new CorsOptions { AllowedOrigins = [.. before.Union(origins)] }.ToRules()!.Rules[0];

        // Goes first, so that a read-only rule does not hide the headers that an upload needs.
        var all = new CorsConfiguration([uploads with { Id = RuleId }, .. rules.Where(rule => rule.Id != RuleId)]);
        return all.Rules.Count <= CorsConfiguration.RulesMax
            ? BucketDocument.ToBytes(all)
            : (ReadOnlyMemory<byte>?)null;
    }
}
