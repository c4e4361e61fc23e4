using System.Text;
using Ambry.Gateway.Documents;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Replication;

/// <summary>How a write that calls itself a replica is stored.</summary>
internal enum ReplicaKind
{
    /// <summary>As an ordinary write.</summary>
    None,

    /// <summary>It makes events, but is not sent on.</summary>
    Unconfirmed,

    /// <summary>It makes no event, and is not sent on.</summary>
    Confirmed,
}

/// <summary>
/// Judges the headers that mark a write as a replica. Only a replicator's mark suppresses events and backups. Other
/// stores may have keys with a mere "s3:*", so such a mark is not refused, unless sending the write on could loop
/// and no destination knows the mark as its own. Thread safe.
/// </summary>
internal sealed class ReplicaMarks(IBucketStore store, ReplicationDocument rules, GatewayOptions options)
{
    private const int WritersMax = 8;

    /// <exception cref="S3Exception">AccessDenied.</exception>
    public ValueTask<ReplicaKind> JudgeAsync(S3Call call)
    {
        bool isMarked = call.Header(ChangeOrigins.ReplicaHeader) is not null;
        if (ActionOf(call) is not { } action || !(isMarked || HasStatus(call, action)))
        {
            return new(ReplicaKind.None);
        }

        call.Require(action, call.Target.Key);
        return isMarked && !call.Authentication.SignedHeaders.Contains(ChangeOrigins.ReplicaHeader)
            ? throw new S3Exception(S3Errors.AccessDenied, $"The header {ChangeOrigins.ReplicaHeader} must be signed.")
            : ReplicationRights.Of(call, options).IsReplicator(action, call.Target.Key) ? new(ReplicaKind.Confirmed)
            : isMarked ? JudgeUnconfirmedAsync(call, action)
            : new(ReplicaKind.None);
    }

    /// <exception cref="S3Exception">AccessDenied.</exception>
    public void RequireReplicator(OperationCall call, string action)
    {
        call.Require(action, call.Target.Key);
        if (!ReplicationRights.Of(call, options).IsReplicator(action, call.Target.Key))
        {
            throw Refuse(action);
        }
    }

    /// <summary>The first callers whose marks have kept a write from a rule of an earlier release.</summary>
    public async ValueTask<string[]> ListWritersAsync(BucketRecord bucket, CancellationToken token) =>
        await store.FindBucketSettingAsync(bucket, BucketSettingNames.ReplicaWriters, token) is { } stored
            ? Encoding.UTF8.GetString(stored.Span).Split('\n')
            : [];

    private static S3Exception Refuse(string action) => new(
        S3Errors.AccessDenied,
        $"This replica needs a key of the bucket's account whose own policy names {action}; s3:* is not enough.");

    private static string? ActionOf(S3Call call) => call.Operation.Kind switch
    {
        S3OperationKind.PutObject or S3OperationKind.CompleteMultipartUpload or S3OperationKind.PutObjectRetention
            or S3OperationKind.PutObjectLegalHold => "s3:ReplicateObject",
        S3OperationKind.PutObjectTagging => "s3:ReplicateTags",
        S3OperationKind.DeleteObject => "s3:ReplicateDelete",
        _ => null,
    };

    /// <summary>MinIO marks its replicas with the status header, which copying clients may also pass on.</summary>
    private bool HasStatus(S3Call call, string action) =>
        options.Targets?.Feed.IsOn == true && call.Header(ReplicationStatus.Header) == ReplicationStatus.Replica
        && call.Authentication.SignedHeaders.Contains(ReplicationStatus.Header)
        && call.Ask(action, call.Target.Key) is not null;

    private async ValueTask<ReplicaKind> JudgeUnconfirmedAsync(S3Call call, string action)
    {
        var all = (await rules.FindAsync(call.Approved, call.Aborted))?.All ?? [];
        ReplicationRule[] sending = [.. all.Where(rule => rule.MaySend(call.Target.Key))];
        string own = BucketSettingNames.ReplicatedAtPrefix + options.Sites?.Place?.Number;
        bool isSentByPeer = call.Approved.Settings.Keys.Any(
            name => name != own && name.StartsWith(BucketSettingNames.ReplicatedAtPrefix, StringComparison.Ordinal));
        List<ReplicationRule> returning = [];
        foreach (var same in sending.GroupBy(rule => (rule.Target, rule.Bucket)))
        {
            if (options.Targets is not { } targets || await targets.MaySendOnAsync(same.First(), call.Aborted))
            {
                returning.AddRange(same);
            }
        }

        if (returning.Exists(rule => rule.Author is null))
        {
            await NoteWriterAsync(call);
            return ReplicaKind.Unconfirmed;
        }

        if (await IsFromAnyAsync(call, returning))
        {
            return ReplicaKind.Unconfirmed;
        }

        return returning.Count > 0 || isSentByPeer ? throw Refuse(action)
            : sending.Length > 0 ? ReplicaKind.None
            : ReplicaKind.Unconfirmed;
    }

    /// <summary>A mark has the random id of its sender's target, so a user of this bucket cannot make one up.</summary>
    private async ValueTask<bool> IsFromAnyAsync(S3Call call, List<ReplicationRule> returning)
    {
        string mark = call.Header(ChangeOrigins.ReplicaHeader)!;
        return options.Targets is { } targets && ReplicationLoops.IsMark(mark)
            && await returning.DistinctBy(rule => (rule.Target, rule.Bucket)).ToAsyncEnumerable()
                .AnyAsync(async (rule, token) => await targets.HasSentAsync(rule, mark, token), call.Aborted);
    }

    /// <summary>A name that a concurrent change drops returns with the caller's next write.</summary>
    private async ValueTask NoteWriterAsync(S3Call call)
    {
        string[] known = await ListWritersAsync(call.Approved, call.Aborted);
        string name = call.Caller.IsServiceAccount ? call.AccessKey : RuleAuthor.Of(call.Caller).Name;
        if (known.Length < WritersMax && !known.Contains(name))
        {
            byte[] value = Encoding.UTF8.GetBytes(string.Join('\n', known.Append(name)));
            (await store.SetBucketSettingAsync(call.Bucket, BucketSettingNames.ReplicaWriters, value, call.Aborted))
                .Require(call);
        }
    }
}
