using System.Text;
using Ambry.Access;
using Ambry.Gateway.Minio;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Acls;
using Ambry.S3.Errors;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Authorization;

/// <summary>
/// Puts single questions about a request to <see cref="AccessRules"/>. Thread safe for different requests.
/// </summary>
internal sealed class Permissions(GatewayOptions options, TimeProvider time, GatewayMetrics? metrics = null)
{
    private readonly AccessState _state = new(options.OwnerId);

    /// <summary>Whether any policy takes part in the caller's decisions on a bucket.</summary>
    public static bool HasPolicies(Principal who, BucketAccess access) =>
        access.Policy is not null || (who.IsOfAccount && !who.IsUnlimitedAccount);

    public static S3Exception Deny(OperationCall call, string action, in AccessTarget target, Denial denial) => new(
        S3Errors.AccessDenied,
        Denials.Explain(
            call.Caller,
            new Ask(action, target.Resource),
            new Decision(null, AccessReason.None, denial),
            target.Bucket?.Owner));

    /// <inheritdoc cref="GatewayOptions.IsLenient"/>
    public bool IsLenient => options.IsLenient;

    public WithheldDetails Withheld { get; } = new(options, time);

    public bool IsRoot(Principal who) => AccessRules.IsRoot(who, _state);

    public RequestKeys KeysOf(OperationCall call) => call.Keys ??= new RequestKeys(call, options, time);

    public Decision Decide(OperationCall call, string action, in AccessTarget target)
    {
        var ask = new Ask(action, target.Resource);
        var facts = target.ToFacts(context: null, OperationKeys.IsUpload(call));
        if (!HasPolicies(call.Caller, target.Access))
        {
            return AccessRules.Decide(call.Caller, ask, facts, _state);
        }

        var keys = KeysOf(call);
        var wasExceeded = keys.Budget.IsExceeded;
        var context = new RequestContext(call, target, keys, options);
        var decision = AccessRules.Decide(
            call.Caller, ask, facts with { Context = context, Budget = keys.Budget, Batch = keys.Batch }, _state);
        if (keys.Budget.IsExceeded && !wasExceeded)
        {
            metrics?.BudgetExceeded();
        }

        return decision;
    }

    /// <summary>Returns the first denial among the operation's permissions, or else the first grant.</summary>
    /// <param name="action">The action that was denied.</param>
    public Decision DecideOperation(OperationCall call, in AccessTarget target, bool ofSource, out string action)
    {
        Decision? first = null;
        var asks = call.Operation.Asks;
        action = "";
        for (var i = 0; i < asks.Count; i++)
        {
            var ask = asks[i];
            if (ask.IsOfSource == ofSource && IsNeeded(call, ask, target))
            {
                action = ask.ActionFor(target.VersionId);
                var decision = Decide(call, action, target);
                if (decision.Grant is null && !IsWaived(call, ask, target, decision))
                {
                    return decision;
                }

                first ??= decision;
            }
        }

        return first ?? throw new InvalidOperationException($"{call.Operation.Name} asks for no right.");
    }

    /// <exception cref="S3Exception">AccessDenied.</exception>
    public Grant Require(OperationCall call, string action, in AccessTarget target)
    {
        var decision = Decide(call, action, target);
        return decision.Grant ?? throw Deny(call, action, target, decision.Denial);
    }

    /// <summary>Returns AccessDenied unless the caller could learn from a listing that the key is absent.</summary>
    public S3Exception? HideAbsence(OperationCall call, in AccessTarget target)
    {
        const string List = "s3:ListBucket";
        var bucket = new AccessTarget(target.Bucket, target.Access, target.Resource with { Key = default })
        {
            Keys = ConditionValues.Empty.With("s3:prefix", Encoding.UTF8.GetString(target.Resource.Key.Span)),
        };
        return Decide(call, List, bucket) is { Grant: null } denied ? Deny(call, List, bucket, denied.Denial) : null;
    }

    /// <summary>
    /// The buckets that ListBuckets shows to a caller without the right to list all, as MinIO does. Null if the
    /// operation is not filtered in this way.
    /// </summary>
    public Func<string, bool>? FindBucketFilter(OperationCall call)
    {
        if (call.Operation.Kind != S3OperationKind.ListBuckets || !call.Caller.HasMinioPolicy
            || !IsMissingAllow(Decide(call, "s3:ListAllMyBuckets", AccessTarget.Unowned(Resource.Store))))
        {
            return null;
        }

        var listing = ConditionValues.Empty.With("s3:prefix", "").With("s3:delimiter", "/");
        return bucket => Allows("s3:ListBucket", bucket) || Allows("s3:GetBucketLocation", bucket);

        // Each bucket has a budget of its own, or a long list would lose its end.
        bool Allows(string action, string bucket)
        {
            var target = AccessTarget.Unowned(new Resource(bucket, default)) with { Keys = listing };
            var facts = new Facts(call.Owner) { Context = new RequestContext(call, target, KeysOf(call), options) };
            return AccessRules.Decide(call.Caller, new Ask(action, target.Resource), facts, _state).Grant is not null;
        }
    }

    private static bool IsMissingAllow(in Decision decision) =>
        decision.Denial is Denial.NotInIdentityPolicy or Denial.NotInSessionPolicy;

    /// <summary>At MinIO, the right to write covers the tags and the ignored ACL that come with the write.</summary>
    private static bool IsWaived(OperationCall call, S3Ask ask, in AccessTarget target, in Decision decision) =>
        ask.When is not null && IsMissingAllow(decision) && call.Caller.HasMinioPolicy
        && (ask.Action == "s3:PutObjectTagging"
            || (ask.Action == "s3:PutObjectAcl" && !target.Access.HasAcls));

    /// <summary>
    /// Like a canned ACL, a grant to the writer or the bucket's owner needs no right of its own. Nor do the target
    /// grants of a log object.
    /// </summary>
    private static bool IsNeeded(OperationCall call, S3Ask ask, in AccessTarget target) => ask.When is null
        || (ask.When(call.Request.Headers) && call.Caller.Kind != PrincipalKind.LogDelivery
            && !(ask.Action == "s3:PutObjectAcl" && AclHeaders.GrantsOnlyTo(
                call.Request.Headers, call.Target.Query, call.Caller.CanonicalId, target.Bucket!.Owner)));
}
