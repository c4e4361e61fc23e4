namespace Ambry.Configuration;

/// <summary>Where a value was given. Immutable.</summary>
/// <param name="Name">The line of the file, the variable or the flag.</param>
/// <param name="Folder">The base of relative paths; null for the working directory.</param>
internal sealed record SettingsOrigin(SettingsLayer Layer, string Name, string? Folder = null)
{
    public static readonly SettingsOrigin Default = new(SettingsLayer.Default, "by default");

    public static SettingsOrigin Variable(string name) => new(SettingsLayer.Variable, name);

    public static SettingsOrigin Flag(string name) => new(SettingsLayer.Flag, name);
}

/// <summary>The sources of values. Each overrides those before it.</summary>
internal enum SettingsLayer
{
    Default,
    File,
    Variable,
    Flag,
}
