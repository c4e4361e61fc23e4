namespace Ambry.Access;

/// <summary>
/// Lets MinIO's "admin:" actions stand in for the calls that the console's pages make. None of these calls reaches the
/// identities of another account. A Deny of the call's own action still holds. Pure.
/// </summary>
public static class MinioEquivalents
{
    /// <summary>Each IAM action does no more than the call of MinIO's API. Any one of the actions is enough.</summary>
    private static readonly Dictionary<string, string[]> OfIam = ByCall(
        (["ListUsers"], ["iam:ListUsers"]),
        (["GetUser"], ["iam:GetUser", "iam:ListGroupsForUser", "iam:ListAttachedUserPolicies"]),
        (["ListGroups"], ["iam:ListGroups"]),
        (["GetGroup"], ["iam:GetGroup", "iam:ListAttachedGroupPolicies"]),
        (["AddUserToGroup"], ["iam:AddUserToGroup", "iam:CreateGroup"]),
        (["RemoveUserFromGroup"], ["iam:RemoveUserFromGroup"]),
        (["ListUserPolicies"], ["iam:ListPolicies", "iam:ListEntitiesForPolicy"]),
        (["GetPolicy"], ["iam:GetPolicy", "iam:GetPolicyVersion"]),
        (["AttachUserOrGroupPolicy", "UpdatePolicyAssociation"],
            ["iam:AttachUserPolicy", "iam:DetachUserPolicy", "iam:AttachGroupPolicy", "iam:DetachGroupPolicy"]));

    /// <summary>All of the actions are needed: a target may be one of events or one of replicas.</summary>
    private static readonly Dictionary<string, string[]> OfOperations = ByCall(
        (["ServerInfo"], ["GET /status", "GET /status/node", "GET /status/history", "GET /workers"]),
        (["Heal"], ["GET /audit", "GET /audit/object", "POST /mapping/verify", "GET /jobs", "GET /jobs/all"]),
        (["Heal"], ["GET /mapping/lost"]),
        (["ServerTrace"], ["GET /activity/trace", "GET /activity/top", "GET /activity/log"]),
        (["ListUsers"], ["GET /people", "GET /users/disabled", "GET /ldap", "POST /ldap/find"]),
        (["DisableUser"], ["POST /users/disable", "POST /sessions/revoke"]),
        (["EnableUser"], ["POST /users/enable"]),
        (["DeleteUser"], ["POST /ldap/check", "POST /ldap/remove"]),
        (["DeleteUser", "EnableUser"], ["POST /ldap/adopt"]),
        (["DataUsageInfo"], ["POST /usage/count"]),
        (["SetBucketQuota"], ["POST /buckets/{name}/quota", "DELETE /buckets/{name}/quota"]),
        (["ReplicationDiff"], ["GET /buckets/{name}/replication"]),
        (["SiteReplicationInfo"], ["GET /sites"]),
        (["KMSKeyStatus"], ["GET /kms/keys"]),
        (["KMSCreateKey"], ["POST /kms/keys/{name}/create"]),
        (["ConfigUpdate"], ["sign-on"]),
        (["ConfigUpdate", "GetBucketTarget"], ["GET /targets", "GET /targets/{name}/items"]),
        (["ConfigUpdate", "SetBucketTarget"],
        [
            "POST /targets/{name}", "DELETE /targets/{name}", "POST /targets/{name}/test",
            "POST /targets/{name}/retry", "POST /targets/{name}/resync",
        ]));

    public static bool AllowIam(Principal who, Ask ask, IRequestContext context, AccessState state) =>
        OfIam.TryGetValue(ask.Action, out var actions) && IsOpen(who, ask, context)
        && actions.Any(action => MinioAdminRules.Allows(who, action, context, state));

    /// <param name="route">Such as "GET /status", or "sign-on" for the console's own page.</param>
    public static bool AllowOperation(
        Principal who, string route, OperatorAction own, IRequestContext context, AccessState state) =>
        OfOperations.TryGetValue(route, out var actions) && IsOpen(who, new Ask(own.Name, Resource.Store), context)
        && actions.All(action => MinioAdminRules.Allows(who, action, context, state));

    private static bool IsOpen(Principal who, Ask ask, IRequestContext context) => !who.IsServiceAccount
        && PolicyRules.Decide(who, ask, new Facts(who.Account) { Context = context }, trace: null, isTraceBrief: false)
            is { IsExplicitDeny: false, Denial: not Denial.BudgetExceeded };

    private static Dictionary<string, string[]> ByCall(params (string[] Actions, string[] Calls)[] rows) => rows
        .SelectMany(row => row.Calls, (row, call) => (call, row.Actions.Select(name => $"admin:{name}").ToArray()))
        .ToDictionary();
}
