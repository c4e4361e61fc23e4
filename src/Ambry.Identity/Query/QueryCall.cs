using System.Net;
using Ambry.Access;
using Ambry.Identity.Oidc;
using Ambry.Identity.Sts;
using Ambry.S3.Auth;

namespace Ambry.Identity.Query;

/// <summary>An authenticated request as the handler of its action sees it. Not thread safe.</summary>
/// <param name="requestKeys">The condition keys that every request has.</param>
/// <param name="credential">Null only for an action that is not signed.</param>
internal sealed class QueryCall(
    QueryAction action,
    ConditionValues requestKeys,
    AccessState state,
    S3Credential? credential,
    SessionCredentials credentials)
{
    private readonly MatchBudget _budget = new();

    public required QueryParameters Parameters { get; init; }

    /// <summary>Null only for an action that is not signed.</summary>
    public S3Credential? Credential { get; private set; } = credential;

    /// <summary>Null unless the console makes the call.</summary>
    public UserClaims? UserClaims { get; init; }

    public bool IsFromConsole { get; init; }

    public required string RequestId { get; init; }

    public required DateTimeOffset Now { get; init; }

    public required CancellationToken Aborted { get; init; }

    /// <summary>The client's, also behind a trusted proxy.</summary>
    public IPAddress? Address { get; init; }

    /// <summary>The client's according to a proxy that is not trusted.</summary>
    public IPAddress? ClaimedAddress { get; init; }

    public Principal Caller => Credential?.Principal ?? Principal.Anonymous;

    /// <summary>The action as policies name it, such as "iam:CreateUser".</summary>
    public string Action { get; } = $"{action.Service.Name}:{action.Name}";

    /// <summary>Whether the handler has asked for a decision. No response is sent otherwise.</summary>
    public bool IsChecked { get; private set; }

    /// <summary>Requires a permission on a resource of the caller's own account.</summary>
    /// <param name="keys">The condition keys of the action and the resource.</param>
    /// <param name="otherAction">Null for <see cref="Action"/>.</param>
    /// <exception cref="QueryException">AccessDenied.</exception>
    public void Authorize(string resourceArn, ConditionValues? keys = null, string? otherAction = null) =>
        Authorize(Caller, otherAction ?? Action, resourceArn, new Facts(Caller.Account) { Context = keys });

    /// <summary>Requires a permission on a resource of any account, which may have a trust policy.</summary>
    /// <param name="askedArn">The caller's spelling, for the error: the stored one reveals the resource.</param>
    /// <exception cref="QueryException">AccessDenied. Only the resource's account learns the cause.</exception>
    public void Authorize(Principal who, string askedAction, string resourceArn, Facts facts, string? askedArn = null)
    {
        IsChecked = true;
        var ask = new Ask(askedAction, Resource.OfArn(resourceArn));
        var context = new Keys(facts.Context, requestKeys);
        Decision decision = AccessRules.Decide(who, ask, facts with { Context = context, Budget = _budget }, state);
        if (decision.Grant is null
            && !(IsFromConsole && MinioEquivalents.AllowIam(who, ask, context, state)))
        {
            bool isOwn = who.IsOfAccount && who.Account == facts.Owner;
            string? cause = isOwn ? Denials.Cause(decision.Denial, askedAction) : null;
            throw Denied(who, askedAction, askedArn ?? resourceArn, cause);
        }
    }

    /// <summary>Replaces the caller by its latest state. Call it after the caller's account has been read.</summary>
    /// <exception cref="QueryException">The credential was revoked meanwhile.</exception>
    public async ValueTask ConfirmCallerAsync() =>
        Credential = await credentials.FindLatestAsync(Credential!, CancellationToken.None) ?? throw new QueryException(
            QueryErrors.InvalidClientTokenId, "The security token included in the request is invalid.");

    /// <summary>For an action that needs no Allow.</summary>
    /// <exception cref="QueryException">AccessDenied, if a policy of the caller denies it on all resources.</exception>
    public void RefuseIfDenied()
    {
        IsChecked = true;
        var facts = new Facts(Caller.Account) { Context = requestKeys, Budget = _budget };
        Decision decision = AccessRules.Decide(Caller, new Ask(Action, Resource.Store), facts, state);
        if (decision.IsExplicitDeny || decision.Denial == Denial.BudgetExceeded)
        {
            throw Denied(Caller, Action, "*", Denials.Cause(decision.Denial, Action));
        }
    }

    /// <summary>Marks an action that every authenticated caller may perform.</summary>
    public void SkipAuthorization() => IsChecked = true;

    public static QueryException Denied(Principal who, string action, string resourceArn, string? cause = null) => new(
        QueryErrors.AccessDenied,
        who.IsOfAccount
            ? $"User: {who.Arn ?? who.Name} is not authorized to perform: {action} on resource: {resourceArn} {cause}"
                .TrimEnd()
            : $"Not authorized to perform {action}");

    private sealed class Keys(IRequestContext? ofAction, ConditionValues ofRequest) : IRequestContext
    {
        public Forwarding? Forwarding => ofRequest.Forwarding;

        public ConditionValue Find(ConditionKey key) =>
            ofRequest.Find(key) is { Count: > 0 } value ? value : ofAction?.Find(key) ?? default;
    }
}
