namespace Ambry.Access;

/// <summary>The messages of AccessDenied errors, in the form that AWS uses and that tools recognize.</summary>
public static class Denials
{
    public const string Plain = "Access Denied";

    /// <summary>
    /// Names the kind of policy that decided. Callers outside the owner's account learn only of an exceeded budget,
    /// which a smaller request avoids.
    /// </summary>
    /// <param name="owner">The account that owns the resource; null if there is none.</param>
    public static string Explain(Principal who, in Ask ask, in Decision decision, string? owner) =>
        who.IsOfAccount && (owner is null || owner == who.Account)
            ? $"User: {who.Arn ?? who.Name} is not authorized to perform: {ask.Action} "
                + $"on resource: \"{ask.Resource.ToArn()}\" {Cause(decision.Denial, ask.Action)}"
            : decision.Denial == Denial.BudgetExceeded ? $"{Plain} {Cause(decision.Denial, ask.Action)}"
            : Plain;

    /// <summary>The clause that follows "is not authorized" or "denied".</summary>
    public static string Cause(Denial denial, string action) => denial switch
    {
        Denial.ByIdentityPolicy => "with an explicit deny in an identity-based policy",
        Denial.ByResourcePolicy => "with an explicit deny in a resource-based policy",
        Denial.ByBoundary => "with an explicit deny in a permissions boundary",
        Denial.BySessionPolicy => "with an explicit deny in a session policy",
        Denial.NotInIdentityPolicy => $"because no identity-based policy allows the {action} action",
        Denial.NotInResourcePolicy => $"because no resource-based policy allows the {action} action",
        Denial.NotInTrustPolicy => $"because no role trust policy allows the {action} action",
        Denial.NotInBoundary => $"because no permissions boundary allows the {action} action",
        Denial.NotInSessionPolicy => $"because no session policy allows the {action} action",
        Denial.NotInObjectAcl => $"because another account owns the object and its ACL does not allow {action}",
        Denial.BudgetExceeded =>
            "because matching the policies takes too much work; use fewer keys, shorter values or fewer patterns",
        Denial.None => $"because no rule allows the {action} action",
        _ => $"because of the {denial} block public access setting",
    };
}
