using System.Text;
using System.Text.Json;
using Ambry.Access.Policies;

namespace Ambry.Gateway.Authorization;

/// <summary>The stored form of a bucket policy: the unique ids of the principals that it names, and its text.</summary>
internal static class PolicyCodec
{
    public static byte[] Write(Policy policy, Dictionary<string, string> uniqueIdByArn) =>
        Encoding.UTF8.GetBytes($"{JsonSerializer.Serialize(uniqueIdByArn)}\n{policy.Text}");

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
