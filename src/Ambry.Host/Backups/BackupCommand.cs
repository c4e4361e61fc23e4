using System.CommandLine;

namespace Ambry.Host.Backups;

/// <summary>`ambry backup`: the verbs that read a backup without a server.</summary>
internal static class BackupCommand
{
    public static Command Create() => new("backup", "Read a backup without a server. It needs the target and the key.")
    {
        DrillCommand.Create(), ExportCommand.Create(),
    };
}
