namespace Ambry.Access.Policies;

/// <summary>The combined effect of the statements that apply to a request.</summary>
/// <param name="Allowed">The closest match among the Allow statements.</param>
internal readonly record struct PolicyResult(bool IsDenied, PrincipalMatch Allowed)
{
    public bool IsAllowed => Allowed != PrincipalMatch.None;

    public PolicyResult Add(PolicyResult other) =>
        new(IsDenied || other.IsDenied, Allowed > other.Allowed ? Allowed : other.Allowed);
}
