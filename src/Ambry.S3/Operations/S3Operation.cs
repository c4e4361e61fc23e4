using Ambry.S3.Errors;

namespace Ambry.S3.Operations;

/// <summary>The kind of resource that a target names.</summary>
public enum S3Level
{
    Service,
    Bucket,
    Object,
}

/// <summary>How an operation is handled.</summary>
public enum S3OperationState
{
    /// <summary>Returns NotImplemented, after authentication and without side effects.</summary>
    NotImplemented,

    /// <summary>
    /// Checks that the bucket exists, then reports an unset configuration with <see cref="S3Operation.AbsenceError"/>
    /// or an empty <see cref="S3Operation.EmptyDocument"/>.
    /// </summary>
    Absent,

    Implemented,
}

/// <summary>One row of the operation table: an operation's route and implementation state. Immutable.</summary>
/// <param name="Kind">AWS's name.</param>
/// <param name="Method">In upper case.</param>
/// <param name="Level">The kind of resource that the target names.</param>
/// <param name="Selector">The query parameter that selects a sub-resource; null for the resource itself.</param>
public sealed record S3Operation(S3OperationKind Kind, string Method, S3Level Level, string? Selector)
{
    internal const string BucketPlace = "{bucket}";

    public string Name { get; } = Kind.ToString();

    /// <summary>The required permissions; the first applies to the resource itself.</summary>
    public IReadOnlyList<S3Ask> Asks { get; } = S3Asks.Of(Kind);

    /// <summary>Additional required parameters, as "name" or "name=value".</summary>
    public IReadOnlyList<string> Refinements { get; init; } = [];

    /// <summary>A header that must be present, even if empty.</summary>
    public string? Header { get; init; }

    /// <summary>The path of an operation of the S3 Control API; null for all others.</summary>
    public string? ControlPath { get; init; }

    /// <summary>Whether the operation changes the access settings of a bucket or an account.</summary>
    public bool ChangesAccess => (Level != S3Level.Object || Selector == "acl") && Method != "GET"
        && ((ControlPath is not null && Level == S3Level.Service)
            || Selector is "policy" or "acl" or "publicAccessBlock" or "ownershipControls");

    public S3OperationState State { get; init; }

    /// <summary>The error for an unset configuration, if the response is an error.</summary>
    public S3Error? AbsenceError { get; init; }

    /// <summary>The root element for an unset configuration, if the response is an empty document.</summary>
    public string? EmptyDocument { get; init; }

    /// <summary>Elements that even an unset configuration has, such as the payer.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> DocumentContent { get; init; } = [];

    /// <summary>The test class that covers an implemented operation.</summary>
    public string? ProvenBy { get; init; }

    /// <summary>The <see cref="ControlPath"/> of a request for a bucket.</summary>
    public string? ControlPathOf(string? bucket) =>
        ControlPath?.Replace(BucketPlace, bucket ?? BucketPlace, StringComparison.Ordinal);
}
