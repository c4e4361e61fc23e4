using System.Text.Json;
using Ambry.Access;
using Ambry.Identity.Query;
using Microsoft.AspNetCore.Http;

namespace Ambry.WebConsole.Endpoints;

/// <summary>
/// Signs a page's call for people and keys, and hands it to MinIO's admin API, which authorizes and logs it like one of
/// `mc`. Stateless.
/// </summary>
internal static class MinioRelay
{
    private const string AddUser = "add-user";

    private static readonly string[] Paths =
    [
        AddUser, "user-info", "set-user-status", "remove-user", "update-group-members", "set-group-status",
        "add-canned-policy", "remove-canned-policy", "add-service-account", "update-service-account",
        "delete-service-account", "info-service-account", "list-service-accounts", "list-access-keys-bulk",
        "list-users", "idp/ldap/policy-entities", "idp/ldap/policy/attach", "idp/ldap/policy/detach",
    ];

    private static readonly string[] KeyActions =
        ["ListServiceAccounts", "CreateServiceAccount", "UpdateServiceAccount", "RemoveServiceAccount"];

    private static readonly string[] Actions =
    [
        .. KeyActions, "ListUsers", "CreateUser", "EnableUser", "DisableUser", "DeleteUser", "RemoveUserFromGroup",
        "EnableGroup", "DisableGroup", "CreatePolicy", "DeletePolicy", "ListUserPolicies", "UpdatePolicyAssociation",
    ];

    /// <summary>Returns the actions that the caller may do for anybody, without "admin:".</summary>
    public static IEnumerable<string> ListAllowed(ConsoleCall call) =>
        Actions.Where(action => Allows(call, action, isOwn: false));

    /// <summary>The same for the caller's own service accounts.</summary>
    public static IEnumerable<string> ListOwn(ConsoleCall call) =>
        KeyActions.Where(action => Allows(call, action, isOwn: true));

    /// <summary>A password is the secret of the key that has its user's name.</summary>
    public static bool MayChangePassword(ConsoleCall call) =>
        call.Caller.Kind == PrincipalKind.User && call.Caller.Name == call.Session.Credential.AccessKey
        && Allows(call, "CreateUser", isOwn: true);

    public static async Task CallAsync(ConsoleCall call, string path)
    {
        HttpRequest request = call.Http.Request;

        // A refusal with an unread body would close the connection.
        call.AllowBody(QueryEndpoint.BodyBytesMax);
        byte[] body = await QueryEndpoint.ReadBodyAsync(call.Http);
        if (!Paths.Contains(path))
        {
            throw new ConsoleException(StatusCodes.Status404NotFound, "The console does not offer this operation.");
        }

        if (call.Caller.IsServiceAccount)
        {
            throw new ConsoleException(StatusCodes.Status403Forbidden, "A service account gets only buckets here.");
        }

        if (path == AddUser && request.Query["accessKey"].Contains(call.Session.Credential.AccessKey))
        {
            throw new ConsoleException(StatusCodes.Status403Forbidden, "Use 'Change password' for your own.");
        }

        var query = request.Query.SelectMany(pair => pair.Value, (pair, one) => KeyValuePair.Create(pair.Key, one!));
        await SendAsync(call, request.Method, path, [.. query], body);
    }

    /// <summary>Call it once the caller has proven its present password.</summary>
    public static Task SetPasswordAsync(ConsoleCall call, string secretKey) => SendAsync(
        call,
        "PUT",
        AddUser,
        [new("accessKey", call.Session.Credential.AccessKey)],
        JsonSerializer.SerializeToUtf8Bytes(new { secretKey }));

    private static bool Allows(ConsoleCall call, string action, bool isOwn) => !call.Caller.IsServiceAccount
        && (MinioAdminRules.Allows(call.Caller, $"admin:{action}", call.Keys, call.State)
            || (isOwn && MinioAdminRules.AllowsOwn(call.Caller, $"admin:{action}", call.Keys, call.State)));

    private static Task SendAsync(
        ConsoleCall call, string method, string path, KeyValuePair<string, string>[] query, byte[] body)
    {
        GatewayRelay.Rewrite(call, new(method, GatewayRelay.Host, $"minio/admin/v3/{path}") { Query = query }, body);
        return call.Backend.MinioAdmin(call.Http);
    }
}
