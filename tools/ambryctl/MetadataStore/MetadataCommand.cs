using System.CommandLine;

namespace Ambry.Control.MetadataStore;

/// <summary>`ambryctl mapping`: the verbs for the metadata store, which maps keys to blobs.</summary>
internal static class MetadataCommand
{
    [TopLevelVerb("mapping")]
    public static Command Create(ControlStreams io)
    {
        var command = new Command(
            "mapping",
            "The metadata store from keys to blobs: how its members are, who they are, its backups, and whether it "
            + "fits what the data nodes hold. Long ones run in the process that is asked and are looked at from here; "
            + "Ctrl-C leaves them running.")
        {
            StatusCommand.Create(io), BackupCommand.Create(io), StoredBackupsCommand.Create(io), JobCommand.Create(io),
            JobVerbs.CreatePlace(io), LostKeysCommand.Create(io),
        };
        foreach (Command verb in JobVerbs.Create(io))
        {
            command.Subcommands.Add(verb);
        }

        return command;
    }
}
