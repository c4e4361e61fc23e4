namespace Ambry.Access.Records;

/// <summary>The sums over the requests of one group, such as a principal or a bucket. Immutable.</summary>
public sealed record AccessTotal(
    string Name, long Requests, long Errors, long BytesIn, long BytesOut, long Microseconds)
{
    /// <summary>Stands for all groups beyond a limit. No bucket or account can have this name.</summary>
    public const string Others = "(others)";

    /// <summary>The ways to group requests. The first is the default.</summary>
    public static IReadOnlyList<string> Groupings { get; } =
        ["principal", "bucket", "operation", "address", "key", "access-key", "account"];

    public static AccessTotal Of(AccessRecord record, string grouping) => new(
        NameOf(record, grouping) ?? "-",
        Requests: 1,
        record.HasFailed() ? 1 : 0,
        record.BytesIn,
        record.BytesOut,
        record.Microseconds);

    public AccessTotal Add(AccessTotal other) => new(
        Name,
        Requests + other.Requests,
        Errors + other.Errors,
        BytesIn + other.BytesIn,
        BytesOut + other.BytesOut,
        Microseconds + other.Microseconds);

    private static string? NameOf(AccessRecord record, string grouping) => grouping switch
    {
        "bucket" => record.Bucket,
        "operation" => record.Operation,
        "address" => record.Address,
        "key" => record.Key is null ? record.Bucket : $"{record.Bucket}/{record.Key}",
        "access-key" => record.AccessKey,
        "account" => record.Account,
        _ => record.DescribeCaller(),
    };
}
