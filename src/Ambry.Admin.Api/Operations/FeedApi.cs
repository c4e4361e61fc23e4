using System.Text.Json.Serialization;
using Ambry.Access;
using Ambry.Access.Records;

namespace Ambry.Admin.Api;

/// <summary>The change feed of the whole store.</summary>
public static class FeedApi
{
    public static readonly AdminOperation<NoRequest, FeedReport> GetStatus = new(
        "GET /feed", "ambry:GetFeed", OperatorRight.Read, "Returns the size and the head of the feed; gateways only.")
    {
        Page = "../change-feed.md",
    };

    public static readonly AdminOperation<NoRequest, TextLine> Enable = new(
        "POST /feed/enable", "ambry:EnableFeed", OperatorRight.Operate, "Turns the feed on for good.");

    public static readonly AdminOperation<FeedRequest, Download> Stream = new(
        "GET /feed/records",
        "ambry:ReadFeed",
        OperatorRight.Read,
        "Streams the records as JSON lines, for up to five minutes; 409 while the feed is off.")
    {
        ContentType = "application/x-ndjson",
        Timeout = TimeSpan.FromMinutes(10),
    };

    public static readonly AdminOperation<FeedRequest, ChangePage> ReadPage = new(
        "GET /feed/page",
        "ambry:ReadFeed",
        OperatorRight.Read,
        "Returns the next records without waiting; 409 while the feed is off.");
}

/// <param name="Oldest">The time of the oldest record.</param>
/// <param name="Cursor">The head; null while the feed is off.</param>
public sealed record FeedReport(
    bool IsOn,
    long Records,
    long StoredBytes,
    long BytesMax,
    long RetentionSeconds,
    DateTimeOffset? Oldest,
    string? Cursor);

/// <summary>Without a cursor and a time, reading starts at the head.</summary>
public sealed record FeedRequest
{
    /// <summary>From an earlier response, or "oldest".</summary>
    public string? Cursor { get; init; }

    /// <summary>A time in ISO 8601, instead of a cursor.</summary>
    public string? Since { get; init; }

    public string? Bucket { get; init; }

    public string? Prefix { get; init; }

    /// <summary>False ends a stream at the head.</summary>
    public bool? Follow { get; init; }
}

/// <param name="IsAtHead">False if more records can be read at once.</param>
public sealed record ChangePage(IReadOnlyList<ChangeRecord> Records, string Cursor, bool IsAtHead);

[JsonSerializable(typeof(FeedReport))]
[JsonSerializable(typeof(FeedRequest))]
[JsonSerializable(typeof(ChangePage))]
internal sealed partial class FeedJson : JsonSerializerContext;
