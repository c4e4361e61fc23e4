using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Ambry.Feed.Targets;

namespace Ambry.Feed.Notifications;

/// <summary>A rejected event or purge, as it is read back. Immutable.</summary>
internal sealed record DeadLetter(EventMessage Message, string Bucket, string Key, string? VersionId, string? ETag)
{
    public string Reason { get; init; } = "";

    /// <summary>A purge has no body, so its letter gets the members of an event that identify it.</summary>
    public static byte[] BodyOf(EventMessage message)
    {
        string[] path = message.Key.Split('/', 2);
        return !message.Body.IsEmpty ? message.Body.ToArray() : JsonSerializer.SerializeToUtf8Bytes(new
        {
            Records = new[]
            {
                new
                {
                    eventName = message.Name,
                    eventTime = message.Time,
                    indexSuffix = message.IndexSuffix,
                    s3 = new { bucket = new { name = path[0] }, @object = new { key = Uri.EscapeDataString(path[1]) } },
                },
            },
        });
    }

    /// <summary>Returns null for an object that is no dead letter.</summary>
    public static DeadLetter? TryParse(string id, byte[] body)
    {
        try
        {
            JsonNode? record = JsonNode.Parse(body)?["Records"]?[0];
            JsonNode? entity = record?["s3"]?["object"];
            if ((string?)record?["s3"]?["bucket"]?["name"] is not { } bucket
                || WebUtility.UrlDecode((string?)entity?["key"]) is not { } key
                || (string?)record!["eventName"] is not { } name
                || (DateTimeOffset?)record["eventTime"] is not { } time)
            {
                return null;
            }

            if (!name.StartsWith("s3:", StringComparison.Ordinal))
            {
                name = $"s3:{name}";
            }

            var message = new EventMessage(id, name, $"{bucket}/{key}", time, body)
            {
                RemovesKey = name.Split(':')[1] is "ObjectRemoved" or "LifecycleExpiration",
                IndexSuffix = (string?)record["indexSuffix"],
            };
            return new DeadLetter(message, bucket, key, (string?)entity!["versionId"], (string?)entity["eTag"]);
        }
        catch (Exception fault) when (
            fault is JsonException or InvalidOperationException or FormatException or ArgumentException)
        {
            return null;
        }
    }
}
