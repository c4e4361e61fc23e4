namespace Ambry.Access.Policies;

/// <summary>How one statement took part in a decision.</summary>
/// <param name="Source">The role of its policy, such as "identity-based policy".</param>
/// <param name="Number">Its position in the document, from 1.</param>
/// <param name="Detail">Why the statement applies or does not apply.</param>
public sealed record StatementResult(
    string Source, string PolicyName, int Number, string? Sid, bool IsDeny, bool Applies, string Detail);
