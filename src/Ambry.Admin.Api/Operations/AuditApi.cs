using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>The replication audit: the blobs that a replica lacks, and the copies of one object.</summary>
public static class AuditApi
{
    public const int CopiesDefault = 100;
    public const int CopiesMax = 10_000;

    public static readonly AdminOperation<AuditRequest, AuditReport> Get = new(
        "GET /audit",
        "ambry:GetAudit",
        OperatorRight.Read,
        "Asks all data nodes for the blobs that are not on all their replicas, oldest first.")
    {
        Page = "verify.md#replication-audit",
    };

    public static readonly AdminOperation<ObjectCopiesRequest, CopiesReport> GetObject = new(
        "GET /audit/object",
        "ambry:GetCopies",
        OperatorRight.Read,
        "Returns the disks that hold an object, and when the scrub verified each copy.")
    {
        Page = "verify.md#one-object",
        Timeout = TimeSpan.FromMinutes(5),
    };

    public static readonly AdminOperation<BlobCopiesRequest, CopiesReport> GetBlob = new(
        "GET /audit/blob",
        "ambry:GetCopies",
        OperatorRight.Read,
        "Returns the disks that hold a blob and the blobs that it lists.")
    {
        Page = "verify.md#one-object",
        Timeout = TimeSpan.FromMinutes(5),
    };
}

/// <param name="OlderThan">A duration; 5s if left out.</param>
public sealed record AuditRequest(string? OlderThan = null, int Max = AuditApi.CopiesDefault);

public sealed record ObjectCopiesRequest(
    string Bucket, string Key, string? VersionId = null, int Max = AuditApi.CopiesDefault);

public sealed record BlobCopiesRequest(string Id, int Max = AuditApi.CopiesDefault);

/// <param name="Copies">The copies that are not known to be intact, oldest first.</param>
/// <param name="HasMore">Whether the list is cut, or a node has not examined its whole backlog.</param>
/// <param name="Unchecked">The nodes and replicas that the list does not cover, one sentence each.</param>
public sealed record AuditReport(
    string Verdict,
    DateTimeOffset At,
    double OlderThanSeconds,
    IReadOnlyList<CopyLine> Copies,
    bool HasMore,
    IReadOnlyList<string> Unchecked)
{
    public const string Complete = "complete";
    public const string Incomplete = "incomplete";
    public const string Unknown = "unknown";
}

/// <param name="Verdict">As in <see cref="AuditReport"/>.</param>
/// <param name="Copies">Those that are not present come first.</param>
/// <param name="HasMore">Whether the list of copies is cut. The verdict and the disks cover all copies.</param>
public sealed record CopiesReport(
    string Verdict,
    int Blobs,
    IReadOnlyList<DiskCopies> Disks,
    IReadOnlyList<CopyLine> Copies,
    bool HasMore,
    IReadOnlyList<string> Unchecked);

/// <summary>An object's copies on one disk. The times are those of the least recently verified present copy.</summary>
public sealed record DiskCopies(
    string Node,
    string Disk,
    int Expected,
    int Present,
    int Unknown,
    DateTimeOffset? VerifiedAt,
    DateTimeOffset? UnverifiedSince);

/// <param name="Fragment">The fragment's number; null for a whole copy.</param>
/// <param name="State">present, missing, copying, damaged, deleted or unknown.</param>
/// <param name="Since">When the blob was written, or when its damage was found.</param>
/// <param name="UnverifiedSince">When the replica was opened, if the scrub has not reached an older copy since.</param>
public sealed record CopyLine(
    string Blob,
    uint Partition,
    int? Fragment,
    string Node,
    string Disk,
    string State,
    DateTimeOffset? Since,
    DateTimeOffset? VerifiedAt,
    DateTimeOffset? UnverifiedSince)
{
    public const string Present = "present";
    public const string Unknown = "unknown";
}

/// <summary>The audit request between nodes: docs/formats.md, "Network frame".</summary>
/// <param name="Blobs">The ids to look up. Null requests the node's <see cref="AuditReport"/>.</param>
public sealed record PeerAuditRequest(
    string Node, IReadOnlyList<string>? Blobs, long OlderThanMillis = 0, int Max = AuditApi.CopiesDefault);

public sealed record PeerCopies(IReadOnlyList<PeerCopy> Copies);

public sealed record PeerCopy(
    string State,
    ushort LifeVersion,
    string? Disk,
    DateTimeOffset? DamagedAt,
    DateTimeOffset? VerifiedAt,
    DateTimeOffset? UnverifiedSince);

[JsonSerializable(typeof(AuditRequest))]
[JsonSerializable(typeof(ObjectCopiesRequest))]
[JsonSerializable(typeof(BlobCopiesRequest))]
[JsonSerializable(typeof(AuditReport))]
[JsonSerializable(typeof(CopiesReport))]
[JsonSerializable(typeof(PeerAuditRequest))]
[JsonSerializable(typeof(PeerCopies))]
internal sealed partial class AuditJson : JsonSerializerContext;
