namespace Ambry.Access;

/// <summary>A request to perform an action on a resource.</summary>
/// <param name="Action">The policy action name: "s3:GetObject", or an operator action with the prefix "ambry:".</param>
public readonly record struct Ask(string Action, Resource Resource);
