namespace Ambry.Access.Policies;

/// <summary>How closely a statement or an ACL names the caller, in ascending order.</summary>
internal enum PrincipalMatch
{
    None,

    /// <summary>By its account, which must pass the right on with an identity policy.</summary>
    Account,

    /// <summary>As everybody, or by the issuer of its session. Boundary and session policies still apply.</summary>
    Indirect,

    /// <summary>By its own ARN.</summary>
    Direct,
}
