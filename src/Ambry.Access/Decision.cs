namespace Ambry.Access;

/// <summary>The result of an access request.</summary>
/// <param name="Grant">Null when access is denied.</param>
/// <param name="Reason">The rule that decided.</param>
public readonly record struct Decision(Grant? Grant, AccessReason Reason);
