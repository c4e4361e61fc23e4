using Ambry.Access;
using Ambry.Configuration;
using Ambry.Gateway;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Admin;

/// <summary>
/// Identifies the caller of an admin request by its token. On a loopback-only listener without configured tokens,
/// admits any request whose Host names this machine. Thread safe.
/// </summary>
/// <param name="opensToThisMachine">Whether local callers need no token.</param>
internal sealed class AdminAccess(bool opensToThisMachine)
{
    /// <summary>The principal of local callers when no token is required.</summary>
    public static readonly Principal Local = ToOperator(AdminTokenSetting.LocalName, OperatorRight.Operate);

    private const string Bearer = "Bearer ";

    private volatile AdminTokens? _tokens;

    /// <param name="tokens">When empty, a loopback-only listener requires no token.</param>
    /// <exception cref="StartupException">A token file is unusable.</exception>
    public static async Task<AdminAccess> OpenAsync(
        ListenAddress admin, IReadOnlyList<AdminTokenSetting> tokens, CancellationToken token)
    {
        var access = new AdminAccess(admin.IsLoopback && tokens.Count == 0);
        access.Use(await AdminTokens.LoadAsync(tokens, TimeProvider.System, token));
        return access;
    }

    /// <summary>Starts accepting the given tokens.</summary>
    public void Use(AdminTokens tokens) => _tokens = tokens;

    public static Principal ToOperator(string name, OperatorRight right) =>
        new(PrincipalKind.Operator, "", name) { Right = right };

    /// <summary>Returns the caller and its authentication error, which is null for an operator.</summary>
    public async ValueTask<(Principal Caller, Refusal? Fault)> IdentifyAsync(HttpContext context, ILogger logger)
    {
        string shown = context.Request.Headers.Authorization.ToString();
        bool isToken = shown.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase);
        if (isToken && _tokens is { } tokens
            && await tokens.FindAsync(shown[Bearer.Length..], logger, context.RequestAborted) is { } caller)
        {
            return (caller, null);
        }

        if (opensToThisMachine && LocalCaller.IsNamed(context.Request))
        {
            return (Local, null);
        }

        return (
            Principal.Anonymous,
            isToken ? Refusal.WrongProof : opensToThisMachine ? Refusal.ForeignHost : Refusal.NoProof);
    }

    /// <summary>
    /// Detects requests made by web pages, which are rejected. A mutating request carries an Origin. The browser
    /// marks a plain load as cross-site; such loads could still keep the node busy.
    /// </summary>
    public static bool IsFromPage(HttpRequest request, string method) =>
        (request.Headers.Origin.Count > 0 && !HttpMethods.IsGet(method))
        || (request.Headers["Sec-Fetch-Site"].ToString() is "cross-site" or "same-site"
            && request.Headers["Sec-Fetch-Mode"] != "navigate");
}
