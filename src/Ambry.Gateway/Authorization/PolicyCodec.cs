using System.Globalization;
using System.Text;
using System.Text.Json;
using Ambry.Access.Policies;

namespace Ambry.Gateway.Authorization;

/// <summary>The stored form of a bucket policy: the unique ids of the principals that it names, and its text.</summary>
internal static class PolicyCodec
{
    /// <summary>No principal has this name.</summary>
    private const string PublicSince = "public since";

    /// <summary>Followed by a prefix of keys.</summary>
    private const string PrefixSince = PublicSince + " for ";

    /// <param name="dates">Null unless the policy is public.</param>
    public static byte[] Write(Policy policy, Dictionary<string, string> uniqueIdByArn, PublicDates? dates)
    {
        var head = new Dictionary<string, string>(uniqueIdByArn);
        if (dates?.Since is { } since)
        {
            head[PublicSince] = TextOf(since);
            dates.Earlier.ToList().ForEach(pair => head[PrefixSince + pair.Key] = TextOf(pair.Value));
        }

        return Encoding.UTF8.GetBytes($"{JsonSerializer.Serialize(head)}\n{policy.Text}");

        static string TextOf(DateTimeOffset at) => at.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture);
    }

    /// <param name="stored">A value that <see cref="Read"/> accepts.</param>
    public static PublicDates DatesOf(ReadOnlyMemory<byte> stored)
    {
        var head = JsonSerializer.Deserialize<Dictionary<string, string>>(stored.Span[..^TextOf(stored).Length])!;
        return new(
            head.TryGetValue(PublicSince, out string? text) ? TimeOf(text) : null,
            head.Where(pair => pair.Key.StartsWith(PrefixSince, StringComparison.Ordinal))
                .ToDictionary(pair => pair.Key[PrefixSince.Length..], pair => TimeOf(pair.Value)));

        static DateTimeOffset TimeOf(string text) =>
            DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(text, CultureInfo.InvariantCulture));
    }

    public static ReadOnlyMemory<byte> TextOf(ReadOnlyMemory<byte> stored) =>
        stored[(stored.Span.IndexOf((byte)'\n') + 1)..];

    /// <summary>Returns null if this release cannot read the value.</summary>
    public static Policy? Read(ReadOnlyMemory<byte> stored)
    {
        var text = TextOf(stored);
        try
        {
            return JsonSerializer.Deserialize<Dictionary<string, string>>(stored.Span[..^text.Length]) is { } ids
                && Policy.TryParse(Encoding.UTF8.GetString(text.Span), PolicyKind.Resource, out var policy, out _)
                    ? policy.Bind(ids)
                    : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
