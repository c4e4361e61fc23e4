using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>Upload checks: the scanners of a gateway, and the buckets that use them.</summary>
public static class ScanApi
{
    public static readonly AdminOperation<NoRequest, ScanStatus> Status = new(
        "GET /scanners",
        "ambry:GetScanStatus",
        OperatorRight.Read,
        "Tests this gateway's scanners with a harmless text and the EICAR file, and lists the checked buckets.");

    public static readonly AdminOperation<BucketScanRequest, BucketScan> Get = new(
        "GET /buckets/{bucket}/scan",
        "ambry:GetBucketScan",
        OperatorRight.Read,
        "Returns a bucket's upload check, and the names of the scanners.");

    public static readonly AdminOperation<BucketScanRule, TextLine> Enable = new(
        "POST /buckets/{bucket}/scan",
        "ambry:PutBucketScan",
        OperatorRight.Operate,
        "Sets a bucket's upload check.")
    {
        BodyBytesMax = AdminOperation.SmallBodyBytesMax,
        Malformed = AdminError.Invalid(
            "the body has to be {\"scanner\": \"…\", \"acceptUnavailable\": false, \"acceptTooLarge\": false}"),
    };

    public static readonly AdminOperation<BucketScanRequest, TextLine> Disable = new(
        "DELETE /buckets/{bucket}/scan",
        "ambry:DeleteBucketScan",
        OperatorRight.Operate,
        "Removes a bucket's upload check.");
}

public sealed record BucketScanRequest(string Bucket);

/// <param name="AcceptUnavailable">Whether content passes unscanned while the scanner gives no verdict.</param>
/// <param name="AcceptTooLarge">Whether content passes unscanned if it exceeds a size limit.</param>
public sealed record BucketScanRule(
    string Bucket, string Scanner, bool AcceptUnavailable = false, bool AcceptTooLarge = false);

/// <param name="Rule">Null if the bucket's uploads are not checked.</param>
/// <param name="Defect">Null unless the rule's scanner passed the EICAR file in its last test.</param>
public sealed record BucketScan(
    IReadOnlyList<string> Scanners, long BytesMax, BucketScanRule? Rule = null, string? Defect = null);

/// <param name="Scanners">Includes those that a bucket names and this gateway lacks.</param>
public sealed record ScanStatus(IReadOnlyList<ScannerLine> Scanners, IReadOnlyList<BucketScanRule> Buckets);

/// <param name="Fault">Null if the scanner works.</param>
/// <param name="Warning">Advice about a scanner that works.</param>
public sealed record ScannerLine(string Name, string? Fault = null, string? Warning = null);

[JsonSerializable(typeof(BucketScanRequest))]
[JsonSerializable(typeof(BucketScan))]
[JsonSerializable(typeof(ScanStatus))]
internal sealed partial class ScanJson : JsonSerializerContext;
