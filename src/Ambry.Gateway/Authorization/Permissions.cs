using System.Text;
using Ambry.Access;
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
                if (decision.Grant is null)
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

    /// <summary>Like a canned ACL, a grant to the writer or the bucket's owner needs no right of its own.</summary>
    private static bool IsNeeded(OperationCall call, S3Ask ask, in AccessTarget target) => ask.When is null
        || (ask.When(call.Request.Headers)
            && !(ask.Action == "s3:PutObjectAcl" && AclHeaders.GrantsOnlyTo(
                call.Request.Headers, call.Target.Query, call.Caller.CanonicalId, target.Bucket!.Owner)));
}
