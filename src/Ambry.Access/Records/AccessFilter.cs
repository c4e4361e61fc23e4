namespace Ambry.Access.Records;

/// <summary>Selects the records that meet all conditions. A null condition selects every record. Immutable.</summary>
public record AccessFilter
{
    /// <summary>Like the key and the prefix, it also matches the source of a copy or a rename.</summary>
    public string? Bucket { get; init; }

    public string? Key { get; init; }

    public string? Prefix { get; init; }

    /// <summary>A name, an ARN, an access key or an account number.</summary>
    public string? Principal { get; init; }

    public string? Address { get; init; }

    /// <summary>A part of the operation's name, in any case.</summary>
    public string? Operation { get; init; }

    public string? RequestId { get; init; }

    public int? Status { get; init; }

    /// <summary>Selects failed requests only.</summary>
    public bool Errors { get; init; }

    public int? MillisecondsMin { get; init; }

    public bool Matches(AccessRecord record) =>
        (Names(record.Bucket, record.Key) || Names(record.SourceBucket, record.SourceKey))
        && (Principal is null || Principal == record.Principal || Principal == record.Arn
            || Principal == record.AccessKey || Principal == record.Account)
        && (Address is null || Address == record.Address)
        && (Operation is null || record.Operation.Contains(Operation, StringComparison.OrdinalIgnoreCase))
        && (RequestId is null || RequestId == record.RequestId)
        && (Status is null || Status == record.Status)
        && (!Errors || record.HasFailed())
        && record.Microseconds >= 1000L * (MillisecondsMin ?? 0);

    private bool Names(string? bucket, string? key) =>
        (Bucket is null || Bucket == bucket) && (Key is null || Key == key)
        && (Prefix is null || key?.StartsWith(Prefix, StringComparison.Ordinal) == true);
}
