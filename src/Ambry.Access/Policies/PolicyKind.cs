namespace Ambry.Access.Policies;

/// <summary>The use of a policy, which determines the elements that its statements need.</summary>
public enum PolicyKind
{
    /// <summary>Attached to a user, group or role, or used as a boundary. It names no principal.</summary>
    Identity,

    /// <summary>A bucket policy. It names principals and resources.</summary>
    Resource,

    /// <summary>Lists the principals that may assume a role. It names no resource.</summary>
    Trust,

    /// <summary>Narrows a session. It has the form of an identity policy.</summary>
    Session,
}
