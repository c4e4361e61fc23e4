using Ambry.Access.Policies;

namespace Ambry.Access;

/// <summary>A decision with everything that took part in it, for operators.</summary>
/// <param name="Cause">The clause that follows "allowed" or "denied".</param>
/// <param name="Settings">The inputs other than statements: owner, public access block and ACLs.</param>
public sealed record AccessExplanation(
    string Principal,
    string Action,
    string Resource,
    bool IsAllowed,
    string Cause,
    IReadOnlyList<StatementResult> Statements,
    IReadOnlyList<string> Settings);
