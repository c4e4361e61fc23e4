using Ambry.Gateway.Documents;
using Ambry.Gateway.Events;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Errors;

namespace Ambry.Gateway.Replication;

/// <summary>
/// Recognizes the requests that a store's replication sends to the store itself, whichever address leads there. They
/// carry the random id of their target.
/// </summary>
public static class ReplicationLoops
{
    /// <summary>In the response to such a request.</summary>
    public const string Header = "x-ambry-own-target";

    public const string Refusal = "Destination bucket cannot be the same as the source bucket.";

    /// <summary>The value of <see cref="ChangeOrigins.ReplicaHeader"/>.</summary>
    public static string MarkOf(string target, Guid id) => $"{target}/{id:n}";

    /// <summary>A target can come to lead here after its rules were checked.</summary>
    /// <exception cref="S3Exception">The request would copy a bucket into itself.</exception>
    internal static async ValueTask CheckAsync(S3Call call, ITargetDirectory? targets, ReplicationDocument rules)
    {
        if (call.Header(ChangeOrigins.ReplicaHeader) is not { Length: < 128 } mark || targets is null
            || mark.Split('/') is not [var name, _] || !call.Caller.IsOfAccount)
        {
            return;
        }

        var own = call.Target.IsObject ? targets.FindCached(name) : await targets.FindAsync(name, call.Aborted);
        if (own is null || MarkOf(name, own.Id) != mark)
        {
            return;
        }

        call.Answer(Header, "true");
        if (call.Target.IsObject && call.Request.Method is not ("GET" or "HEAD")
            && await rules.FindAsync(call.Approved, call.Aborted) is { } present)
        {
            ReplicationRule.Check(
                !present.All.Any(rule => rule.IsEnabled && (rule.Target, rule.Bucket) == (name, call.BucketName)),
                Refusal);
        }
    }
}
