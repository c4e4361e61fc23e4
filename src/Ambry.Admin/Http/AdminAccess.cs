using Ambry.Access;
using Ambry.Configuration;
using Ambry.Gateway;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Admin;

/// <summary>
/// Identifies the caller of an admin request by its token. On a loopback-only listener without configured tokens,
/// admits the programs of this machine, but no proxy. Thread safe.
/// </summary>
/// <param name="opensToThisMachine">Whether local callers need no token.</param>
internal sealed class AdminAccess(bool opensToThisMachine)
{
    /// <summary>The principal of local callers when no token is required.</summary>
    public static readonly Principal Local = ToOperator(AdminTokenSetting.LocalName, OperatorRight.Operate);

    private const string Bearer = "Bearer ";

    private static readonly Principal Scraper = ToOperator(AdminTokenSetting.LocalName, OperatorRight.Metrics);

    private volatile AdminTokens? _tokens;

    /// <summary>Null where a token is always required.</summary>
    public PublishedPort? Port { get; private set; }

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

    /// <summary>Call it before the listener starts.</summary>
    public void WatchPort(string dataFolder, ILogger logger) =>
        Port = opensToThisMachine ? new PublishedPort(dataFolder, logger) : null;

    public static Principal ToOperator(string name, OperatorRight right) =>
        new(PrincipalKind.Operator, "", name) { Right = right };

    /// <summary>Returns the caller and its authentication error, which is null for an operator.</summary>
    /// <param name="needed">The right that the request needs.</param>
    public async ValueTask<AdminCaller> IdentifyAsync(HttpContext context, OperatorRight needed, ILogger logger)
    {
        string shown = context.Request.Headers.Authorization.ToString();
        bool isToken = shown.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase);
        if (isToken && _tokens is { } tokens
            && await tokens.FindAsync(shown[Bearer.Length..], logger, context.RequestAborted) is { } caller)
        {
            return new(caller);
        }

        AdminCaller other = opensToThisMachine
            ? await IdentifyLocalAsync(context, needed)
            : new(Principal.Anonymous, Refusal.NoProof);
        return isToken && other.Fault is not null ? other with { Fault = Refusal.WrongProof } : other;
    }

    /// <summary>
    /// Detects requests made by web pages, which are rejected. A mutating request carries an Origin. The browser
    /// marks a plain load as cross-site; such loads could still keep the node busy.
    /// </summary>
    public static bool IsFromPage(HttpRequest request, string method) =>
        (request.Headers.Origin.Count > 0 && !HttpMethods.IsGet(method))
        || (request.Headers["Sec-Fetch-Site"].ToString() is "cross-site" or "same-site"
            && request.Headers["Sec-Fetch-Mode"] != "navigate");

    private async ValueTask<AdminCaller> IdentifyLocalAsync(HttpContext context, OperatorRight needed)
    {
        // Health checks and scrapes often come through a proxy, and change nothing.
        string? sign = needed <= OperatorRight.Metrics ? null
            : Port is { IsPublished: true } ? "the console of this port is published"
            : await LocalCaller.FindProxyAsync(context);
        return sign is not null ? new(Principal.Anonymous, Refusal.Proxy, sign)
            : !LocalCaller.IsNamed(context.Request) ? new(Principal.Anonymous, Refusal.ForeignHost)
            : new(LocalCaller.HasForwardingHeader(context.Request) ? Scraper : Local);
    }
}

/// <param name="Cause">Why a caller on this machine needs the token.</param>
internal sealed record AdminCaller(Principal Principal, Refusal? Fault = null, string? Cause = null);
