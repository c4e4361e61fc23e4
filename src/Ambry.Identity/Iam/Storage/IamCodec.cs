using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Identity.Accounts;
using Ambry.Identity.Iam.Entities;

namespace Ambry.Identity.Iam.Storage;

/// <summary>The names and values of IAM's settings; see docs/formats.md, "IAM".</summary>
internal static class IamCodec
{
    public const string HeadPrefix = "iam/head/";

    /// <summary>Quotas do not count white space, which this limit bounds. Memory holds every entity.</summary>
    public const int EntityBytesMax = 256 * 1024;

    /// <summary>An unknown field may restrict access, so it makes the whole value unreadable.</summary>
    private static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectNullableAnnotations = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static string HeadOf(Account account) => HeadPrefix + account.Scope;

    public static string EntitiesOf(Account account) => $"iam/entity/{account.Scope}/";

    public static byte[] Write<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, Options);

    public static JsonElement? ToElement(IamEntity? entity) =>
        entity is null ? null : JsonSerializer.SerializeToElement(entity, Options);

    /// <summary>Null for a value that this release cannot read.</summary>
    public static T? TryRead<T>(ReadOnlyMemory<byte> value)
        where T : class => Try(() => JsonSerializer.Deserialize<T>(value.Span, Options));

    /// <summary>Null for a removed entity, and for one that this release cannot read.</summary>
    public static IamEntity? TryRead(JsonElement? element) => Try(() => element?.Deserialize<IamEntity>(Options));

    public static bool AreEqual(IamEntity first, IamEntity second) =>
        Write(first).AsSpan().SequenceEqual(Write(second));

    public static void CheckSize(IamEntity entity)
    {
        if (Write(entity).Length > EntityBytesMax)
        {
            throw IamErrors.LimitExceeded(
                $"The {entity.Kind.Word} {entity.Name} with the white space of its policies exceeds {EntityBytesMax} "
                + "bytes.");
        }
    }

    private static T? Try<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception fault) when (fault is JsonException or NotSupportedException)
        {
            // The caller treats the value as absent, which grants nothing.
            return null;
        }
    }
}

/// <summary>The setting of one entity.</summary>
/// <param name="Sequence">The transaction that wrote it; 0 for a reservation.</param>
/// <param name="Entity">Null for a reservation.</param>
internal sealed record StoredEntity(long Sequence, JsonElement? Entity = null);
