using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Access.Policies;

namespace Ambry.Identity.Iam.Entities;

/// <summary>The text of a policy, compiled once on first use. Stored as a JSON string. Thread safe.</summary>
[JsonConverter(typeof(Converter))]
internal sealed class PolicyDocument(string text)
{
    private volatile Policy? _compiled;

    public string Text => text;

    /// <summary>The size that counts against quotas.</summary>
    public int Size => Policy.SizeOf(text);

    /// <exception cref="Query.QueryException">The text is not a valid policy of this kind.</exception>
    public static PolicyDocument Parse(string text, PolicyKind kind) =>
        Policy.TryParse(text, kind, out Policy? policy, out string? error)
            ? new PolicyDocument(policy.Text) { _compiled = policy }
            : throw IamErrors.Malformed(error);

    /// <summary>A stored text that does not compile, such as one from a newer release, denies everything.</summary>
    public Policy Compile(PolicyKind kind) =>
        _compiled ??= Policy.TryParse(text, kind, out Policy? policy, out _) ? policy : Policy.DenyAll;

    internal sealed class Converter : JsonConverter<PolicyDocument>
    {
        public override PolicyDocument Read(
            ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => new(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, PolicyDocument value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.Text);
    }
}
