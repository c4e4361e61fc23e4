using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Access.Policies;

namespace Ambry.Identity.Iam.Entities;

/// <summary>
/// The text of a policy, compiled once on first use. Stored as a JSON string, or as <c>{"minio": TEXT}</c>, which an
/// earlier release cannot read and so treats as a Deny. Thread safe.
/// </summary>
/// <param name="isMinio">Whether the text is read as MinIO reads it.</param>
[JsonConverter(typeof(Converter))]
internal sealed class PolicyDocument(string text, bool isMinio = false)
{
    /// <summary>MinIO's limit, which counts white space.</summary>
    public const int MinioLengthMax = 20 * 1024;

    private const string MinioField = "minio";

    private volatile Policy? _compiled;

    public string Text => text;

    public bool IsMinio => isMinio;

    /// <summary>The size that counts against quotas.</summary>
    public int Size => Policy.SizeOf(text);

    /// <exception cref="Query.QueryException">The text is not a valid policy of this kind.</exception>
    public static PolicyDocument Parse(string text, PolicyKind kind) =>
        Policy.TryParse(text, kind, out Policy? policy, out string? error)
            ? new PolicyDocument(policy.Text) { _compiled = policy }
            : throw IamErrors.Malformed(error);

    /// <exception cref="Query.QueryException">MinIO would refuse the text, or it cannot be enforced here.</exception>
    public static PolicyDocument ParseMinio(string text) =>
        text.Length > MinioLengthMax ? throw IamErrors.Malformed($"A policy has at most {MinioLengthMax} characters.")
        : Policy.TryParseMinio(text, out Policy? policy, out string? error)
            ? new PolicyDocument(policy.Text, isMinio: true) { _compiled = policy }
        : throw IamErrors.Malformed(error);

    /// <summary>A stored text that does not compile, such as one from a newer release, denies everything.</summary>
    public Policy Compile(PolicyKind kind) => _compiled ??=
        isMinio && Policy.TryParseMinio(text, out Policy? wide, out _) ? wide
        : !isMinio && Policy.TryParse(text, kind, out Policy? policy, out _) ? policy
        : Policy.DenyAll;

    internal sealed class Converter : JsonConverter<PolicyDocument>
    {
        public override PolicyDocument Read(
            ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.TokenType != JsonTokenType.StartObject ? new(reader.GetString()!)
            : JsonElement.ParseValue(ref reader) is var marked && marked.GetPropertyCount() == 1
                && marked.TryGetProperty(MinioField, out JsonElement text) && text.ValueKind == JsonValueKind.String
                ? new(text.GetString()!, isMinio: true)
            : throw new JsonException("The policy is in an unknown dialect.");

        public override void Write(Utf8JsonWriter writer, PolicyDocument value, JsonSerializerOptions options)
        {
            if (!value.IsMinio)
            {
                writer.WriteStringValue(value.Text);
                return;
            }

            writer.WriteStartObject();
            writer.WriteString(MinioField, value.Text);
            writer.WriteEndObject();
        }
    }
}
