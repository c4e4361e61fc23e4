using Ambry.Gateway;
using Ambry.Host.Connections;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Actions;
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
        HttpMessageHandler handler = setup.Network.CreateHandler(guard, IssuerDocuments.TimeLimit);
        var documents = parts.Own(new IssuerDocuments(handler, guard, iam.Time));
        var issuers = new IssuerKeys(documents, iam.Time, logs.CreateLogger("Ambry.Identity.Oidc"));
        var actions = new QueryActions();
        ProviderActions.Register(IamActions.Register(actions, iam), guard);
        CallerIdentity.Register(actions);
        var own = new CallerSessions(iam.Store, keys, iam.Audit);
        own.Register(actions);
        new RoleSessions(iam.Store, keys, iam.Audit) { WithoutRole = options.IsLenient ? own : null }.Register(actions);
        new WebIdentitySessions(iam.Store.Directory, setup.Access, issuers, keys, iam.Audit).Register(actions);
        return new QueryEndpoint(gateway, actions, setup.Credentials, options, iam.Time);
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
