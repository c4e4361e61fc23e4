using System.Text;
using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;

namespace Ambry.Gateway.Replication;

/// <summary>
/// One principal's rights to a bucket's replication. The copier reads as the root and writes with an operator's keys,
/// so a rule's author must be allowed both. All decisions share one budget. Not thread safe.
/// </summary>
internal sealed class ReplicationRights(
    Principal who, BucketRecord bucket, BucketAccess access, IRequestContext request, GatewayOptions options)
{
    private const string ReadVersion = "s3:GetObjectVersion";

    private readonly AccessState _state = new(options.OwnerId);
    private readonly MatchBudget _budget = new();

    private SampleObjects Samples => field ??= new(who, access.Policy, _budget);

    public static ReplicationRights Of(OperationCall call, GatewayOptions options)
    {
        var keys = new RequestContext(call, call.TargetFor(call.Target.Key), call.Permissions.KeysOf(call), options);
        return new(call.Caller, call.Approved, call.Access, keys, options);
    }

    public bool MaySetRules() =>
        Decide(who, access, "s3:PutReplicationConfiguration", new("", ConditionValues.Empty)).Grant is not null;

    public bool IsReplicator(string action, ReadOnlyMemory<byte> key) =>
        ReplicationAccess.IsReplicator(who, new(action, new(bucket.Name, key)), FactsOf("*", "*"), _state);

    /// <summary>Returns the right that is missing for a rule, such as "ACTION on ARN"; null for none.</summary>
    public string? FindMissing(ReplicationRule rule)
    {
        string? missing = ReplicationAccess.MayUseTarget(who, rule.Target, FactsOf(rule.Target, rule.Bucket), _state)
            ? FindUnreadable(rule)
            : $"{ReplicationAccess.PassRole} on {ReplicationAccess.RoleOf(who, rule.Target)}, or "
                + $"{ReplicationAccess.SetBucketTarget}, for the destination {rule.Bucket}";
        return _budget.IsExceeded ? $"a decision, {Denials.Cause(Denial.BudgetExceeded, "")}" : missing;
    }

    /// <summary>An account can always change its bucket's policy, so that excepts no object from it.</summary>
    private string? FindUnreadable(ReplicationRule rule)
    {
        int count = !rule.IsEnabled ? 0 : who.IsUnlimitedAccount ? 1 : int.MaxValue;
        foreach (var (index, (key, keys)) in Samples.Below(bucket.Name, rule.Prefix).Take(count).Index())
        {
            var sample = new SampleObject(
                key, rule.Tags.Aggregate(keys, (all, tag) => all.With($"s3:ExistingObjectTag/{tag.Key}", tag.Value)));
            foreach (string action in (string[])["s3:GetObject", ReadVersion])
            {
                if (Decide(who, access, action, sample) is { Grant: null } denied
                    && !(index > 0 && denied.Denial == Denial.ByResourcePolicy && StopsCopier(sample)))
                {
                    return $"{action} on arn:aws:s3:::{bucket.Name}/{key}"
                        + (keys == ConditionValues.Empty ? "" : " with some tags or version ids");
                }
            }
        }

        return null;
    }

    private bool StopsCopier(SampleObject sample)
    {
        var root = new Principal(PrincipalKind.Account, options.OwnerId, options.OwnerDisplayName);
        return Decide(root, access with { Policy = access.Policy?.ForWorkers }, ReadVersion, sample).IsExplicitDeny;
    }

    private Decision Decide(Principal caller, BucketAccess rules, string action, SampleObject sample)
    {
        var target = new AccessTarget(bucket, rules, new(bucket.Name, Encoding.UTF8.GetBytes(sample.Key)));
        var facts = target.ToFacts(new Context(sample.Keys, request), isUpload: false) with { Budget = _budget };
        return AccessRules.Decide(caller, new Ask(action, target.Resource), facts, _state);
    }

    private Facts FactsOf(string target, string destination)
    {
        var keys = ConditionValues.Empty
            .With("iam:PassedToService", "s3.amazonaws.com")
            .With("iam:AssociatedResourceArn", $"arn:aws:s3:::{bucket.Name}")
            .With("ambry:Target", target)
            .With("ambry:DestinationBucket", destination);
        return new Facts(bucket.Owner) { Context = new Context(keys, request), Budget = _budget };
    }

    private sealed class Context(ConditionValues own, IRequestContext request) : IRequestContext
    {
        public Forwarding? Forwarding => request.Forwarding;

        public ConditionValue Find(ConditionKey key) =>
            own.Find(key) is { Count: > 0 } value ? value
            : key.Name is "s3:existingobjecttag/" or "s3:versionid" ? default
            : request.Find(key);
    }
}
