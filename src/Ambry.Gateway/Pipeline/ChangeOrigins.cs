using Ambry.Gateway.Operations;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Pipeline;

/// <summary>Describes an authorized request for the records of its changes. Pure.</summary>
public static class ChangeOrigins
{
    /// <summary>Marks a request of another store's bucket replication. Other servers ignore it.</summary>
    public const string ReplicaHeader = "x-ambry-replica";

    /// <summary>Followed by the cause that the write would have without its mark.</summary>
    private const string UnconfirmedAgent = "Unconfirmed replica: ";

    /// <summary>`mc mirror --active-active` would send back a change that it cannot recognize as its own.</summary>
    private const string MirrorAgent = "mc-mirror";

    private const int UserAgentLengthMax = 256;

    /// <summary>Returns null if nothing would use the origin.</summary>
    internal static ChangeOrigin? Of(S3Call call, GatewayOptions options)
    {
        bool isOn = options.Targets?.Feed.IsOn == true;
        bool isReplica = call.Replica != ReplicaKind.None;
        bool hasEvents = isOn && !isReplica && (call.FoundBucket?.HasSetting(BucketSettings.Notification) == true
            || call.Header("User-Agent")?.Contains(MirrorAgent, StringComparison.Ordinal) == true);
        if (!isOn && !isReplica)
        {
            return options.Undo?.Policy is null ? null : new(ChangeCause.Other) { Caller = call.Caller.LogName };
        }

        return new ChangeOrigin(
            isReplica ? ChangeCause.Replication : CauseOf(call),
            call.Caller.UniqueId ?? call.Caller.Name,
            call.Authentication.Credential?.AccessKey ?? "",
            call.FindOrigin(options).Address?.ToString() ?? "",
            call.Ids.RequestId,
            call.Ids.HostId)
        {
            Caller = call.Caller.LogName,

            // They would lengthen every record, and only events show them.
            KeepsMetadata = hasEvents,
            UserAgent = call.Replica == ReplicaKind.Unconfirmed ? UnconfirmedAgent + CauseOf(call)
                : hasEvents
                    ? string.Concat((call.Header("User-Agent") ?? "").Where(IsPlain).Take(UserAgentLengthMax))
                    : "",
        };
    }

    /// <summary>The cause by which a change makes its event.</summary>
    internal static ChangeCause EventCauseOf(ChangeOrigin origin) =>
        origin.Cause == ChangeCause.Replication
        && origin.UserAgent.StartsWith(UnconfirmedAgent, StringComparison.Ordinal)
        && Enum.TryParse(origin.UserAgent.AsSpan(UnconfirmedAgent.Length), out ChangeCause cause)
            ? cause
            : origin.Cause;

    /// <summary>In a record, a line feed ends the user agent.</summary>
    private static bool IsPlain(char character) => char.IsAscii(character) && character != '\n';

    /// <summary>Other leaves the cause to the command.</summary>
    private static ChangeCause CauseOf(S3Call call) => call.Operation.Kind switch
    {
        S3OperationKind.PutObject => ObjectAppender.IsAsked(call) ? ChangeCause.Append : ChangeCause.Put,
        S3OperationKind.PostObject => ChangeCause.Post,
        S3OperationKind.CopyObject => ChangeCause.Copy,
        S3OperationKind.RenameObject => ChangeCause.Rename,
        S3OperationKind.PutObjectTagging => ChangeCause.PutTags,
        S3OperationKind.CompleteMultipartUpload => ChangeCause.CompleteUpload,
        S3OperationKind.PutObjectRetention => ChangeCause.PutRetention,
        S3OperationKind.PutObjectLegalHold => ChangeCause.PutLegalHold,
        _ => ChangeCause.Other,
    };
}
