using Ambry.Gateway;
using Ambry.Host.Connections;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Actions;
using Ambry.Identity.Ldap;
using Ambry.Identity.Oidc;
using Ambry.Identity.Query;
using Ambry.Identity.Sts;
using Ambry.Network;
using Ambry.Node.Workers;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Components;

/// <summary>Assembles the IAM and STS endpoint of a gateway.</summary>
internal static class QueryComponent
{
    /// <summary>The limits of the optional listener, whose clients make few and short requests.</summary>
    public static readonly ConnectionLimits Places = ConnectionLimits.Of("iam", 1_000);

    public static QueryEndpoint Open(
        ComponentLifetime parts, S3Gateway gateway, GatewayOptions options, QuerySetup setup, ILoggerFactory logs)
    {
        (IamServices iam, SessionKeys keys) = (setup.Iam, setup.SessionKeys);
        var guard = new OutboundGuard(setup.PrivateOrigins, "oidc.privateOrigins");
        ILogger logger = logs.CreateLogger("Ambry.Identity.Oidc");
        var issuers = new IssuerKeys(OpenDocuments(configUrl: null), iam.Time, logger);
        ConfiguredIssuer[] configured =
        [
            .. iam.Keys.Iam.Root.Providers.OfType<OpenIdProvider>()
                .Select(one => new ConfiguredIssuer(one, OpenDocuments(one.ConfigUrl), iam.Time, logger)),
        ];

        // The start waits for no provider. Closing the documents ends a probe.
        Array.ForEach(configured, issuer => _ = issuer.ProbeAsync());
        var actions = new QueryActions();
        ProviderActions.Register(IamActions.Register(actions, iam), guard);
        CallerIdentity.Register(actions);
        LdapSessions.Register(actions, iam, keys);
        var own = new CallerSessions(iam.Store, keys, iam.Audit);
        own.Register(actions);
        new RoleSessions(iam.Store, keys, iam.Audit) { WithoutRole = options.IsLenient ? own : null }.Register(actions);
        OpenIdSessions? openId = configured is [] ? null : new(configured, new ExternalSessions(iam, keys));
        openId?.Register(actions);
        new WebIdentitySessions(iam.Store.Directory, setup.Access, issuers, keys, iam.Audit) { WithoutRole = openId }
            .Register(actions);
        return new QueryEndpoint(gateway, actions, setup.Credentials, options, iam.Time);

        IssuerDocuments OpenDocuments(Uri? configUrl) =>
            parts.Own(IssuerDocuments.Open(setup.Network, setup.PrivateOrigins, configUrl, iam.Time));
    }
}

/// <summary>The dependencies of IAM and STS. Immutable.</summary>
internal sealed record QuerySetup(
    IamServices Iam,
    SessionKeys SessionKeys,
    SessionCredentials Credentials,
    AccessFollower Access,
    IReadOnlyList<string> PrivateOrigins,
    OutboundNetwork Network);
