using Ambry.Gateway.Documents;
using Ambry.Gateway.Events;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Errors;

namespace Ambry.Gateway.Replication;

/// <summary>
/// Recognizes the requests that a store's replication sends to the store itself, whichever address leads there. They
/// carry the random ids of their target and of their group of sites.
/// </summary>
public static class ReplicationLoops
{
    /// <summary>In the response to such a request.</summary>
    public const string Header = "x-ambry-own-target";

    public const string Refusal = "Destination bucket cannot be the same as the source bucket.";

    private const int MarkLengthMax = 160;

    /// <summary>The value of <see cref="ChangeOrigins.ReplicaHeader"/>.</summary>
    public static string MarkOf(string target, Guid id, Guid? group) => $"{target}/{id:n}/{group:n}".TrimEnd('/');

    /// <summary>Whether a caller's text has the form of a mark, so that it may be shown to another store.</summary>
    internal static bool IsMark(string text) => text.Length < MarkLengthMax && text.All(c => c is > ' ' and <= '~')
        && text.Split('/') is [_, { Length: 32 }] or [_, { Length: 32 }, { Length: 32 }];

    /// <summary>Refuses a request that would loop, and records in the call whether it writes a replica.</summary>
    internal static async ValueTask CheckAsync(S3Call call, ITargetDirectory? targets, ReplicationDocument rules)
    {
        await RecognizeAsync(call, targets, rules);
        call.Replica = await rules.Marks.JudgeAsync(call);
    }

    /// <summary>A target can come to lead here after its rules were checked.</summary>
    /// <exception cref="S3Exception">The request would copy a bucket into itself.</exception>
    private static async ValueTask RecognizeAsync(S3Call call, ITargetDirectory? targets, ReplicationDocument rules)
    {
        if (call.Header(ChangeOrigins.ReplicaHeader) is not { Length: < MarkLengthMax } mark || targets is null
            || mark.Split('/') is not [var name, var id, .. var group] || !call.Caller.IsOfAccount)
        {
            return;
        }

        // A peer site has the same buckets.
        if (rules.SiteGroup is { } ours && group.Contains($"{ours:n}"))
        {
            call.Answer(Header, "true");
        }

        var own = call.Target.IsObject ? targets.FindCached(name) : await targets.FindAsync(name, call.Aborted);
        if (own is null || $"{own.Id:n}" != id)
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
