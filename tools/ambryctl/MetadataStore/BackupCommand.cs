using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Disks;

namespace Ambry.Control.MetadataStore;

/// <summary>`ambryctl mapping backup`: writes an online backup of the metadata store to one file.</summary>
internal static class BackupCommand
{
    private static readonly Argument<string> Out = new("FILE")
    {
        Description = "The file to write; an existing one is left alone.",
    };

    public static Command Create(ControlStreams io)
    {
        var command = new Command(
            "backup",
            "Write buckets, keys and settings to a file, while clients go on. The blobs are not in it: it fits the "
            + "data nodes for as long as they keep what was deleted since. 'ambry restore' reads it.")
        {
            AdminTarget.Admin, ClusterOptions.Token, Out,
        };
        command.SetAction((parsed, token) => RunAsync(parsed, io, token));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        using AdminTarget target = AdminTarget.Of(parsed, io);
        string path = Path.GetFullPath(parsed.GetValue(Out)!);
        if (File.Exists(path))
        {
            throw new UsageException($"{path} is there already.");
        }

        string part = path + ".part";
        long bytes = 0;
        try
        {
            AdminAnswer answer;

            await using (FileStream file = Create(part))
            {
                answer = await target.Client.DownloadAsync(
                    target.Address, BackupApi.Stream, file, total => io.Show(Formats.Bytes(bytes = total)), token);
                file.Flush(flushToDisk: true);
            }

            io.Show("");
            target.Read(BackupApi.Stream, answer);
            File.Move(part, path, overwrite: false);
        }
        finally
        {
            File.Delete(part);
        }

        io.Result.Set("file", path);
        io.Result.Set("bytes", bytes);
        io.Output.WriteLine($"{path}: {Formats.Bytes(bytes)}");
        io.Error.WriteLine(
            "ambryctl: a restore elsewhere needs the key ring too, which opens the access keys in it: the file 'keys' "
            + "of the data folder, or what 'keyRing' names. Keep a copy apart from the backup.");
        return 0;
    }

    /// <summary>
    /// Readable only by the owner: the file holds every object key and, from an older release, access key secrets.
    /// </summary>
    private static FileStream Create(string path)
    {
        File.Delete(path);
        return OwnerOnlyFile.Create(path);
    }
}
