namespace Ambry.Access;

/// <summary>The result of an access request.</summary>
/// <param name="Grant">Null when access is denied.</param>
/// <param name="Reason">The rule that allowed access.</param>
/// <param name="Denial">The rule that denied access, where policies apply.</param>
public readonly record struct Decision(Grant? Grant, AccessReason Reason, Denial Denial = Denial.None)
{
    /// <summary>Whether a Deny statement applied, as opposed to no statement allowing the request.</summary>
    public bool IsExplicitDeny =>
        Denial is Denial.ByIdentityPolicy or Denial.ByResourcePolicy or Denial.ByBoundary or Denial.BySessionPolicy;
}
