using Ambry.Gateway.Operations;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.S3.Errors;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Pipeline;

/// <summary>Describes an authorized request for the records of its changes. Pure.</summary>
public static class ChangeOrigins
{
    /// <summary>Marks a request of another store's bucket replication. Other servers ignore it.</summary>
    public const string ReplicaHeader = "x-ambry-replica";

    private const int UserAgentLengthMax = 256;

    /// <summary>Returns null if nothing would use the origin.</summary>
    /// <exception cref="S3Exception">AccessDenied for a replica from a caller that may not write one.</exception>
    internal static ChangeOrigin? Of(S3Call call, GatewayOptions options)
    {
        bool isOn = options.Targets?.Feed.IsOn == true;
        bool isReplica = IsReplica(call, isOn);
        return !isOn && !isReplica ? null : new ChangeOrigin(
            isReplica ? ChangeCause.Replication : CauseOf(call),
            call.Caller.UniqueId ?? call.Caller.Name,
            call.Authentication.Credential?.AccessKey ?? "",
            call.FindOrigin(options).Address?.ToString() ?? "",
            call.Ids.RequestId,
            call.Ids.HostId)
        {
            // It would lengthen every record, and only events show it.
            UserAgent = call.FoundBucket?.HasSetting(BucketSettings.Notification) == true
                ? string.Concat((call.Header("User-Agent") ?? "").Where(char.IsAscii).Take(UserAgentLengthMax))
                : "",
        };
    }

    /// <summary>Other leaves the cause to the command.</summary>
    private static ChangeCause CauseOf(S3Call call) => call.Operation.Kind switch
    {
        S3OperationKind.PutObject => ObjectAppender.IsAsked(call) ? ChangeCause.Append : ChangeCause.Put,
        S3OperationKind.PostObject => ChangeCause.Post,
        S3OperationKind.CopyObject => ChangeCause.Copy,
        S3OperationKind.RenameObject => ChangeCause.Rename,
        S3OperationKind.PutObjectTagging => ChangeCause.PutTags,
        _ => ChangeCause.Other,
    };

    /// <summary>
    /// A replica makes no event and is not forwarded, so the mark needs a right and a signature. MinIO marks its
    /// replicas with the status header, which counts only where it has both.
    /// </summary>
    private static bool IsReplica(S3Call call, bool isFeedOn)
    {
        bool isMarked = call.Header(ReplicaHeader) is not null;
        if (!isMarked && !(isFeedOn && call.Header(ReplicationStatus.Header) == ReplicationStatus.Replica))
        {
            return false;
        }

        string? action = call.Operation.Kind switch
        {
            S3OperationKind.PutObject or S3OperationKind.CompleteMultipartUpload or S3OperationKind.PutObjectRetention
                or S3OperationKind.PutObjectLegalHold => "s3:ReplicateObject",
            S3OperationKind.PutObjectTagging => "s3:ReplicateTags",
            S3OperationKind.DeleteObject => "s3:ReplicateDelete",
            _ => null,
        };
        if (action is null || !isMarked)
        {
            return action is not null && call.Authentication.SignedHeaders.Contains(ReplicationStatus.Header)
                && call.Ask(action, call.Target.Key) is not null;
        }

        call.Require(action, call.Target.Key);
        return call.Authentication.SignedHeaders.Contains(ReplicaHeader)
            ? true
            : throw new S3Exception(S3Errors.AccessDenied, $"The header {ReplicaHeader} must be signed.");
    }
}
