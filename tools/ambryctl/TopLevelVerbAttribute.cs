namespace Ambry.Control;

/// <summary>
/// Marks a public static method that creates a first word of `ambryctl` from the <see cref="ControlStreams"/>.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class TopLevelVerbAttribute(string name) : Attribute
{
    /// <summary>The name of the command that the method returns.</summary>
    public string Name => name;
}
