using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>The search for objects. It reads the tags and metadata of all accounts, so it is for operators.</summary>
public static class FindApi
{
    public const int LimitMax = 10_000;

    public static readonly AdminOperation<FindRequest, FindPage> Find = new(
        "GET /buckets/{bucket}/find",
        "ambry:FindObjects",
        OperatorRight.Operate,
        "Searches the next range of a bucket's keys by name, size, time, type, tags and metadata.")
    {
        Page = "../search.md#the-api",
        Timeout = TimeSpan.FromMinutes(2),
    };
}

public sealed record FindRequest(string Bucket)
{
    public string? Prefix { get; init; }

    /// <summary>Leaves out the objects in subfolders.</summary>
    public bool Shallow { get; init; }

    public string? Name { get; init; }

    public long? MinSize { get; init; }

    public long? MaxSize { get; init; }

    public DateTimeOffset? Since { get; init; }

    public DateTimeOffset? Until { get; init; }

    public string? Type { get; init; }

    public IReadOnlyList<string>? Tag { get; init; }

    public IReadOnlyList<string>? Metadata { get; init; }

    /// <summary>The order within a page: name, newest, oldest, largest or smallest.</summary>
    public string? Sort { get; init; }

    /// <summary>The most objects of a page; its other matches are only counted. Null returns all.</summary>
    public int? Limit { get; init; }

    public string? Cursor { get; init; }
}

/// <summary>The result for one range of keys. The numbers of all pages add up.</summary>
/// <param name="Cursor">Continues the search at any gateway, also after an empty page; null at the end.</param>
/// <param name="Bytes">Of all matches.</param>
/// <param name="Withheld">Objects that may match, but that the caller may not see or test.</param>
/// <param name="Pending">Objects that may match, but whose details are still at the source of an import.</param>
/// <param name="Importing">An import has not finished, and the objects that it has yet to copy are missing.</param>
public sealed record FindPage(
    IReadOnlyList<FoundObject> Objects,
    string? Cursor,
    long Matched,
    long Bytes,
    long Examined,
    long Withheld,
    long Pending,
    bool Importing);

public sealed record FoundObject(string Key, long Size, DateTimeOffset Modified);

[JsonSerializable(typeof(FindRequest))]
[JsonSerializable(typeof(FindPage))]
internal sealed partial class FindJson : JsonSerializerContext;
