using Ambry.Gateway;
using Ambry.Host.Connections;
using Ambry.Identity.Iam.Actions;
using Ambry.Identity.Query;
using Ambry.Identity.Sts;

namespace Ambry.Host.Components;

/// <summary>Assembles the IAM and STS endpoint of a gateway.</summary>
internal static class QueryComponent
{
    /// <summary>The limits of the optional listener, whose clients make few and short requests.</summary>
    public static readonly ConnectionLimits Places = ConnectionLimits.Of("iam", 1_000);

    public static QueryEndpoint Open(S3Gateway gateway, S3ComponentSetup setup)
    {
        var actions = new QueryActions();
        CallerIdentity.Register(actions);
        IamActions.Register(actions, setup.Iam!);
        return new QueryEndpoint(gateway, actions, setup.Options, setup.Time);
    }
}
