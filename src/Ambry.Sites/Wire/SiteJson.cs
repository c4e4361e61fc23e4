using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Ambry.Sites.Group;
using Ambry.Sites.Pulling;

namespace Ambry.Sites.Wire;

/// <summary>The JSON of the messages between sites, and of a site's settings.</summary>
/// <remarks>The generated fast path writes a null byte array as an empty one, so it is off.</remarks>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    GenerationMode = JsonSourceGenerationMode.Metadata,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    UseStringEnumConverter = true)]
[JsonSerializable(typeof(Nothing))]
[JsonSerializable(typeof(Answer))]
[JsonSerializable(typeof(JoinRequest))]
[JsonSerializable(typeof(JoinReply))]
[JsonSerializable(typeof(SiteProgress))]
[JsonSerializable(typeof(PullRequest))]
[JsonSerializable(typeof(FindRequest))]
[JsonSerializable(typeof(SitePage))]
[JsonSerializable(typeof(ContentRequest))]
[JsonSerializable(typeof(ControlRequest))]
[JsonSerializable(typeof(ControlPage))]
[JsonSerializable(typeof(ControlChange))]
[JsonSerializable(typeof(ChangeReply))]
[JsonSerializable(typeof(BucketRequest))]
[JsonSerializable(typeof(Invitation))]
[JsonSerializable(typeof(OpenInvitation))]
[JsonSerializable(typeof(KnownSecrets))]
[JsonSerializable(typeof(PeerProgress))]
[JsonSerializable(typeof(PeerTrouble))]
[JsonSerializable(typeof(PurgeState))]
[JsonSerializable(typeof(Moment))]
[JsonSerializable(typeof(FirstCopy))]
[JsonSerializable(typeof(SiteHeader))]
[JsonSerializable(typeof(HistoryMarks))]
[JsonSerializable(typeof(BucketDeletion))]
internal sealed partial class SiteJson : JsonSerializerContext
{
    public static byte[] Write<T>(T value, JsonTypeInfo<T> type) => JsonSerializer.SerializeToUtf8Bytes(value, type);

    /// <exception cref="IOException">The bytes are not of the type.</exception>
    public static T Read<T>(ReadOnlySpan<byte> bytes, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(bytes, type) is { } read && SiteMessages.IsValid(read)
                ? read
                : throw new JsonException();
        }
        catch (JsonException fault)
        {
            throw new IOException($"a {typeof(T).Name} is damaged, or comes from a newer release", fault);
        }
    }
}

internal sealed record Nothing;

internal sealed record Answer(bool IsYes);

internal sealed record Moment(DateTimeOffset At);
