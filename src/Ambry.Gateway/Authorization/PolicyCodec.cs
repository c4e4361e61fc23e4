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

    /// <param name="publicSince">When the bucket's policy became public; null if it is not, or that is unknown.</param>
    public static byte[] Write(Policy policy, Dictionary<string, string> uniqueIdByArn, DateTimeOffset? publicSince)
    {
        var head = new Dictionary<string, string>(uniqueIdByArn);
        if (publicSince is { } since)
        {
            head[PublicSince] = since.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture);
        }

        return Encoding.UTF8.GetBytes($"{JsonSerializer.Serialize(head)}\n{policy.Text}");
    }

    /// <param name="stored">A value that <see cref="Read"/> accepts.</param>
    public static DateTimeOffset? PublicSinceOf(ReadOnlyMemory<byte> stored) =>
        JsonSerializer.Deserialize<Dictionary<string, string>>(stored.Span[..^TextOf(stored).Length])!
            .TryGetValue(PublicSince, out string? text)
            ? DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(text, CultureInfo.InvariantCulture))
            : null;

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
