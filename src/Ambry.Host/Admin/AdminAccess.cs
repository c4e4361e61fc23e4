using Ambry.Access;
using Ambry.Gateway;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Admin;

/// <summary>
/// Who may ask what of the operators' listener: whoever shows a token, what that may; and, where the listener is for
/// this machine alone and nobody said which token to show, whoever names this machine as the host. Thread safe.
/// </summary>
/// <param name="opensToThisMachine">Whether local callers need no token.</param>
internal sealed class AdminAccess(bool opensToThisMachine)
{
    /// <summary>Whoever is on this machine, where the listener asks nobody there for a token.</summary>
    public static readonly Principal Local = ToOperator("local", OperatorRight.Operate);

    private const string Bearer = "Bearer ";

    private volatile AdminTokens? _tokens;

    /// <param name="tokens">None: then those on this machine need none, if only they can connect.</param>
    /// <exception cref="StartupException">A file of tokens cannot be used.</exception>
    public static async Task<AdminAccess> OpenAsync(
        ListenAddress admin, IReadOnlyList<AdminTokenSetting> tokens, CancellationToken token)
    {
        var access = new AdminAccess(admin.IsLoopback && tokens.Count == 0);
        access.Use(await AdminTokens.LoadAsync(tokens, TimeProvider.System, token));
        return access;
    }

    /// <summary>Takes tokens from now on.</summary>
    public void Use(AdminTokens tokens) => _tokens = tokens;

    public static Principal ToOperator(string name, OperatorRight right) =>
        new(PrincipalKind.Operator, "", name) { Right = right };

    /// <summary>Who sent a request, and why it does not get what the route answers; null when it does.</summary>
    public async ValueTask<(Principal Caller, Refusal? Fault)> DecideAsync(
        HttpContext context, AdminRoute route, ILogger logger)
    {
        if (route.Right != OperatorRight.None && IsFromPage(context.Request, route))
        {
            return (Principal.Anonymous, Refusal.WebPage);
        }

        (Principal caller, Refusal? fault) = await IdentifyAsync(context, logger);
        return AccessRules.Decide(caller, route.Ask, default, AccessState.Empty).Grant is null
            ? (caller, fault ?? Refusal.TooLittle)
            : (caller, null);
    }

    /// <summary>Who asks, and what is wrong with the proof; null for an operator.</summary>
    private async ValueTask<(Principal Caller, Refusal? Fault)> IdentifyAsync(HttpContext context, ILogger logger)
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
    /// No page has business here. One that changes something sends an Origin; one that only loads an address of this
    /// machine is told by its browser to come from elsewhere, and could still keep the node busy.
    /// </summary>
    private static bool IsFromPage(HttpRequest request, AdminRoute route) =>
        (request.Headers.Origin.Count > 0 && !HttpMethods.IsGet(route.Method))
        || (request.Headers["Sec-Fetch-Site"].ToString() is "cross-site" or "same-site"
            && request.Headers["Sec-Fetch-Mode"] != "navigate");
}
