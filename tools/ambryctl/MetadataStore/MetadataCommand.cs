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
            "Find lost objects, and back up or repair the metadata. The metadata store has the buckets, the names of "
            + "the objects, the users and the settings. Long commands run in the server; Ctrl-C leaves them running.")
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
