namespace Ambry.Metadata.Commands;

/// <summary>Numbers the command set of a release. Each addition raises the level.</summary>
internal static class CommandLevel
{
    /// <summary><see cref="CommandKind.PutSettingOfMany"/>.</summary>
    public const int ManySettings = 2;

    public const int Newest = ManySettings;

    /// <summary>The setting that records, in decimal, the command level that the logs may contain.</summary>
    public const string SettingName = "command-level";
}

/// <summary>Withholds commands until all metadata replicas support them. Thread safe.</summary>
internal interface ICommandGate
{
    /// <summary>Also returns false if a replica does not respond.</summary>
    ValueTask<bool> IsKnownToAllAsync(int level, CancellationToken token);
}
