using Ambry.Access.Policies;

namespace Ambry.Access;

/// <summary>
/// The person or program that limits count: a user with all its keys, service accounts and sessions. An account is no
/// such unit, because all of MinIO's users share one.
/// </summary>
/// <param name="Account">Its number; empty for a client without a signature.</param>
/// <param name="User">A unique id, a web identity or an address; empty for the account itself.</param>
public readonly record struct CallerId(string Account, string User)
{
    /// <summary>The root's own keys. The service accounts and sessions that it hands out are another caller.</summary>
    public static readonly CallerId Root = new("000000000000", "");

    private static readonly CallerId IssuedByRoot = Root with { User = "issued" };

    public bool IsRoot => this == Root;

    public static CallerId Of(Principal who)
    {
        if (who.Kind == PrincipalKind.Operator)
        {
            bool isRoot = who.Right == OperatorRight.Operate || who.Name == Arns.RootOf(Root.Account);
            return isRoot ? Root : Root with { User = who.Name };
        }

        var user = who.Kind == PrincipalKind.Account ? "" : who.IssuerId ?? who.UniqueId ?? who.Name;
        var id = who.StartedBy ?? new(who.AccountNumber ?? who.Account, user);
        return id.IsRoot && (who.IsServiceAccount || who.IssuedAt is not null || who.ParentKey is not null)
            ? IssuedByRoot
            : id;
    }
}
