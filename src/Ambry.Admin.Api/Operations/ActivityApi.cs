using System.Text.Json.Serialization;
using Ambry.Access;
using Ambry.Access.Records;

namespace Ambry.Admin.Api;

/// <summary>The requests of one process, live and from its access log.</summary>
public static class ActivityApi
{
    public const int LimitMax = 1000;

    public static readonly AdminOperation<TraceRequest, TracePage> Trace = new(
        "GET /activity/trace",
        "ambry:TraceRequests",
        OperatorRight.Read,
        "Returns the requests since the last poll. A call without a cursor starts the trace.")
    {
        Page = "../access-log.md#trace-and-top",
    };

    public static readonly AdminOperation<TopRequest, TopPage> Top = new(
        "GET /activity/top",
        "ambry:CountRequests",
        OperatorRight.Read,
        "Returns the totals of the requests since the last poll, the busiest group first.")
    {
        Page = "../access-log.md#trace-and-top",
    };

    public static readonly AdminOperation<LogSearchRequest, LogSearchPage> Search = new(
        "GET /activity/log",
        "ambry:SearchAccessLog",
        OperatorRight.Read,
        "Searches the access log, newest record first.")
    {
        Page = "../access-log.md#search",
    };
}

public sealed record TraceRequest : AccessFilter
{
    public string? Cursor { get; init; }
}

/// <param name="Cursor">For the next poll. It differs from the request's if a new trace has begun.</param>
/// <param name="Skipped">The matching records that did not fit between the two polls.</param>
public sealed record TracePage(string Cursor, IReadOnlyList<AccessRecord> Records, long Skipped);

public sealed record TopRequest : AccessFilter
{
    /// <summary>One of <see cref="AccessTotal.Groupings"/>.</summary>
    public string? By { get; init; }

    public string? Cursor { get; init; }
}

/// <param name="Milliseconds">The time that the totals cover.</param>
public sealed record TopPage(string Cursor, long Milliseconds, IReadOnlyList<AccessTotal> Totals);

public sealed record LogSearchRequest : AccessFilter
{
    public DateTimeOffset? Since { get; init; }

    public DateTimeOffset? Until { get; init; }

    public int? Limit { get; init; }

    public string? Cursor { get; init; }
}

/// <param name="Cursor">Continues the search, also after a short or empty page; null at the end.</param>
/// <param name="Mode">The value of accessLog.mode.</param>
/// <param name="Dropped">The records that the process has lost since its start.</param>
public sealed record LogSearchPage(IReadOnlyList<AccessRecord> Records, string? Cursor, string Mode, long Dropped);

[JsonSerializable(typeof(TraceRequest))]
[JsonSerializable(typeof(TracePage))]
[JsonSerializable(typeof(TopRequest))]
[JsonSerializable(typeof(TopPage))]
[JsonSerializable(typeof(LogSearchRequest))]
[JsonSerializable(typeof(LogSearchPage))]
internal sealed partial class ActivityJson : JsonSerializerContext;
