using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using Ambry.Metadata.Commands;

namespace Ambry.Metadata.Feed;

/// <summary>The headers, user metadata and lock of a version, as its events show them. Pure.</summary>
public static class EventMetadata
{
    public const string UserPrefix = "x-amz-meta-";

    private static readonly JsonSerializerOptions Short =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Returns the values by the names of their headers, in lower case.</summary>
    public static IReadOnlyDictionary<string, string> Of(ObjectVersion version)
    {
        Dictionary<string, string> values = [];
        foreach (var (name, value) in version.UserMetadata)
        {
            values[UserPrefix + name] = value;
        }

        foreach (var (name, value) in version.Headers)
        {
            values[name.ToLowerInvariant()] = value;
        }

        var locked = ObjectLock.Of(version);
        if (locked.LegalHold is { } isHeld)
        {
            values["x-amz-object-lock-legal-hold"] = isHeld ? "ON" : "OFF";
        }

        if (locked.Retention is { } retention)
        {
            values["x-amz-object-lock-mode"] = retention.IsCompliance ? "COMPLIANCE" : "GOVERNANCE";
            values["x-amz-object-lock-retain-until-date"] =
                retention.Until.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
        }

        return values;
    }

    /// <summary>Returns JSON; null for a command without a new version, or with too much for a record.</summary>
    internal static byte[]? Encode(Command command)
    {
        var version = command switch
        {
            CommitObjectCommand commit => commit.Version,
            CompleteUploadCommand complete => complete.Version,
            ExchangeCommand exchange => exchange.Version,
            SupersedeCommand supersede => supersede.Version,
            _ => null,
        };
        return version is { IsDeleteMarker: false }
            && JsonSerializer.SerializeToUtf8Bytes(Of(version), Short)
                is { Length: <= MetadataCipher.PlainBytesMax } json
                ? json
                : null;
    }
}
