namespace Ambry.Access.Policies;

/// <summary>A policy with the name or ARN under which explanations show it.</summary>
public sealed record NamedPolicy(string Name, Policy Policy);
