namespace Ambry.Access;

/// <summary>An operator action and the right that it requires. Each admin operation declares its own.</summary>
public sealed record OperatorAction(string Name, OperatorRight Right)
{
    /// <summary>The prefix of every action name.</summary>
    public const string Prefix = "ambry:";
}
