using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>The keys whose content is lost.</summary>
public static class LostKeyApi
{
    public static readonly AdminOperation<NoRequest, LostKeyList> List = new(
        "GET /mapping/lost",
        "ambry:ListLostKeys",
        OperatorRight.Read,
        "Lists the keys whose content is lost, and the progress of their check; gateways only.")
    {
        Page = "verify.md#lost-keys",
    };

    public static readonly AdminOperation<DropLostKeysRequest, JobReport> Drop = new(
        "POST /mapping/lost/drop",
        "ambry:DropLostKeys",
        OperatorRight.Operate,
        "Starts a job that checks the lost keys again and removes them; gateways only.")
    {
        Page = "verify.md#drop-lost-keys",
    };
}

/// <param name="Uncover">Whether an older version of a key may become current.</param>
public sealed record DropLostKeysRequest(string? Bucket = null, bool Uncover = false);

/// <param name="Count">All lost keys, including those that are not listed.</param>
/// <param name="Unavailable">The keys of the last pass whose content may be on disks that do not answer.</param>
/// <param name="CheckedAt">The end of the last pass; null before the first.</param>
/// <param name="Checked">The versions and parts of that pass.</param>
/// <param name="Pending">Null if no pass is due or running.</param>
/// <param name="IsSite">Whether the store is a site, which repairs its keys and drops none.</param>
public sealed record LostKeyList(
    long Count,
    IReadOnlyList<LostKeyLine> Keys,
    long Unavailable,
    DateTimeOffset? CheckedAt,
    long Checked,
    PendingKeyCheck? Pending,
    bool IsSite);

/// <param name="Reason">Such as "after a refill".</param>
/// <param name="Checked">The versions and parts so far.</param>
public sealed record PendingKeyCheck(string Reason, bool IsUrgent, long Checked);

/// <param name="VersionId">Null in a bucket without versions. For a part, the id of its upload.</param>
/// <param name="Part">The number of a part of an upload in progress; null for a version.</param>
/// <param name="Cause">missing or corrupt.</param>
/// <param name="Blob">The first of its blobs that cannot be read.</param>
public sealed record LostKeyLine(
    string Bucket,
    string Key,
    string? VersionId,
    int? Part,
    long SizeBytes,
    string Cause,
    string Blob,
    DateTimeOffset FoundAt);

[JsonSerializable(typeof(DropLostKeysRequest))]
[JsonSerializable(typeof(LostKeyList))]
internal sealed partial class LostKeyJson : JsonSerializerContext;
