using System.Buffers;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using Ambry.Metadata.Feed;

namespace Ambry.Gateway.Events;

/// <summary>One event, which writes itself as an element of "Records" in AWS's form or in MinIO's. Immutable.</summary>
/// <param name="Name">With the prefix "s3:".</param>
public sealed record BucketEvent(string Name, FeedRecord Record, string Bucket, string Region, bool IsMinio)
{
    private const string Service = "s3.amazonaws.com";

    /// <summary>The MD5 of no bytes.</summary>
    private const string MarkerETag = "d41d8cd98f00b204e9800998ecf8427e";

    /// <summary>
    /// MinIO's sequencer is the time in nanoseconds, which reaches this value in 2116. A consumer that has seen those
    /// would drop lower ones.
    /// </summary>
    private const ulong AboveMinio = 1UL << 62;

    /// <summary>Messages are not embedded in pages, and consumers compare their bytes with those of AWS.</summary>
    internal static readonly JsonWriterOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public bool IsAboveMinio { get; init; } = IsMinio;

    public string RuleId { get; init; } = "Config";

    public string Owner { get; init; } = "";

    /// <inheritdoc cref="GatewayOptions.PublicUrl"/>
    public string Endpoint { get; init; } = "";

    /// <summary>For MinIO's form, from <see cref="EventMetadata"/>; null if it is unknown or withheld.</summary>
    public IReadOnlyDictionary<string, string>? Metadata { get; init; }

    /// <summary>MinIO encodes the key for targets, but not for listeners.</summary>
    public bool EncodesKey { get; init; } = true;

    private bool IsOfService => !IsMinio && Record.Origin.Cause == ChangeCause.Lifecycle;

    /// <summary>AWS's message for a new configuration, which has no "Records".</summary>
    public static byte[] TestMessage(string bucket, DateTimeOffset time, Guid id) => Write(json =>
    {
        byte[] bytes = id.ToByteArray();
        json.WriteString("Service", "Amazon S3");
        json.WriteString("Event", "s3:TestEvent");
        json.WriteString("Time", Format(time));
        json.WriteString("Bucket", bucket);
        json.WriteString("RequestId", Convert.ToHexString(bytes, 0, 8));
        json.WriteString("HostId", Convert.ToBase64String(bytes));
    });

    /// <summary>The message that a target gets.</summary>
    public byte[] ToMessage() => Write(json =>
    {
        if (IsMinio && EncodesKey)
        {
            json.WriteString("EventName", Name);
            json.WriteString("Key", $"{Bucket}/{Record.Key}");
        }

        json.WriteStartArray("Records");
        json.WriteStartObject();
        WriteRequest(json);
        WriteEntity(json);
        if (IsMinio)
        {
            string agent =
                Record.Origin.Cause == ChangeCause.Lifecycle ? "Internal: [ILM-Expiry]" : Record.Origin.UserAgent;
            WritePairs(json, "source", ("host", Record.Origin.Address), ("port", ""), ("userAgent", agent));
        }

        json.WriteEndObject();
        json.WriteEndArray();
    });

    private static byte[] Write(Action<Utf8JsonWriter> writeMembers)
    {
        var buffer = new ArrayBufferWriter<byte>(1024);
        using (var json = new Utf8JsonWriter(buffer, Plain))
        {
            json.WriteStartObject();
            writeMembers(json);
            json.WriteEndObject();
        }

        return buffer.WrittenSpan.ToArray();
    }

    private static string Format(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    private static void WritePairs(Utf8JsonWriter json, string name, params IEnumerable<(string, string)> pairs)
    {
        json.WriteStartObject(name);
        foreach (var (member, value) in pairs)
        {
            json.WriteString(member, value);
        }

        json.WriteEndObject();
    }

    private static string SpellAsMinio(string header) =>
        !header.StartsWith(EventMetadata.UserPrefix, StringComparison.Ordinal) ? header : string.Join(
            '-', header.Split('-').Select(word => word is "" ? "" : char.ToUpperInvariant(word[0]) + word[1..]));

    private void WriteRequest(Utf8JsonWriter json)
    {
        var origin = Record.Origin;
        string principal = IsOfService ? Service
            : IsMinio ? origin.AccessKey
            : origin.Principal is "" or "anonymous" ? "Anonymous"
            : $"AWS:{origin.Principal}";
        json.WriteString(
            "eventVersion", IsMinio ? "2.0" : IsOfService || Record.Kind == RecordKind.Updated ? "2.3" : "2.1");
        json.WriteString("eventSource", IsMinio ? "minio:s3" : "aws:s3");
        json.WriteString("awsRegion", Region);
        json.WriteString("eventTime", Format(Record.Time));
        json.WriteString("eventName", IsMinio ? Name : Name["s3:".Length..]);
        WritePairs(json, "userIdentity", ("principalId", principal));
        (string, string) source = ("sourceIPAddress", IsOfService ? Service : origin.Address);
        WritePairs(
            json, "requestParameters", IsMinio ? [("principalId", principal), ("region", Region), source] : [source]);
        (string, string)[] ids = [("x-amz-request-id", origin.RequestId), ("x-amz-id-2", origin.HostId)];
        WritePairs(json, "responseElements", IsMinio ? [.. ids, ("x-minio-origin-endpoint", Endpoint)] : ids);
    }

    private void WriteEntity(Utf8JsonWriter json)
    {
        json.WriteStartObject("s3");
        json.WriteString("s3SchemaVersion", "1.0");
        json.WriteString("configurationId", RuleId);
        json.WriteStartObject("bucket");
        json.WriteString("name", Bucket);
        WritePairs(json, "ownerIdentity", ("principalId", Owner));
        json.WriteString("arn", $"arn:aws:s3:::{Bucket}");
        json.WriteEndObject();
        json.WriteStartObject("object");
        WriteObject(json);
        json.WriteEndObject();
        json.WriteEndObject();
    }

    private void WriteObject(Utf8JsonWriter json)
    {
        string key = Record.Key.ToString();
        string encoded = Uri.EscapeDataString(key).Replace("%20", "+", StringComparison.Ordinal);
        json.WriteString(
            "key", !EncodesKey ? key : IsMinio ? encoded : encoded.Replace("%2F", "/", StringComparison.Ordinal));
        if (Record is { Kind: RecordKind.Added or RecordKind.Updated, IsDeleteMarker: false })
        {
            if (IsMinio || Record.Kind == RecordKind.Added)
            {
                json.WriteNumber("size", Record.SizeBytes);
            }

            json.WriteString("eTag", Record.ETag);
        }
        else if (!IsMinio && Record.Kind == RecordKind.Added)
        {
            json.WriteString("eTag", MarkerETag);
        }

        if (IsMinio && Metadata is not null)
        {
            json.WriteString("contentType", Metadata.GetValueOrDefault("content-type", ""));
            WritePairs(json, "userMetadata", Metadata.Select(pair => (SpellAsMinio(pair.Key), pair.Value)));
        }

        // AWS names no version for an object that is written while versioning is suspended.
        bool hasNoId = !IsMinio && Record is { Kind: RecordKind.Added, IsNull: true, IsDeleteMarker: false };
        if (!hasNoId && ChangeRecords.VersionIdOf(Record) is { } id)
        {
            json.WriteString("versionId", id);
        }

        if (IsMinio || Record.Kind != RecordKind.Updated)
        {
            json.WriteString(
                "sequencer",
                IsAboveMinio ? $"{AboveMinio + Record.Position.Sequence:X16}" : ChangeRecords.SequencerOf(Record));
        }
    }
}
