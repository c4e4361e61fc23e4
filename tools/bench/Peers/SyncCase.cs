using Ambry.Bench.S3;

namespace Ambry.Bench.Peers;

/// <summary>
/// `aws s3 sync` and `rclone sync` with their defaults copy a mixed tree over TLS to each server and back. The run
/// fails unless the copy equals the tree.
/// </summary>
/// <param name="files">The number of files in the tree.</param>
internal sealed class SyncCase(int files) : IS3Case
{
    public string Name => "sync";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        await using var group = new ServerGroup(context);
        var servers = await group.StartSecureAsync(token);
        string tree = context.NewFolder("tree");
        long bytes = await FolderCopies.WriteTreeAsync(tree, files, LengthOf, token);
        context.Report.Note($"The mixed tree has {files:N0} files with {bytes >> 20} MiB.");
        foreach (string client in ((string[])["rclone", "aws"]).Where(group.Has))
        {
            var times = servers.ToDictionary(server => server.Name, _ => new List<(double Up, double Down)>());
            for (int round = 0; round < context.Rounds; round++)
            {
                foreach (var server in servers)
                {
                    string remote = FolderCopies.Remote(client, $"{client}-{round}");
                    string copy = context.NewFolder("copy");
                    double up = await FolderCopies.CopyAsync(context, client, server.Target, (tree, remote), token);
                    double down = await FolderCopies.CopyAsync(context, client, server.Target, (remote, copy), token);
                    times[server.Name].Add((up, down));
                    await PeerProcess.RunAsync(["diff", "-r", tree, copy], token);
                    Directory.Delete(copy, recursive: true);
                }
            }

            Report(context, $"{client} sync up", servers, server => times[server.Name].Select(time => time.Up));
            Report(context, $"{client} sync down", servers, server => times[server.Name].Select(time => time.Down));
        }
    }

    /// <summary>One file in 200 has up to 32 MiB, one in ten up to 2 MiB, and the others up to 32 KiB.</summary>
    private static int LengthOf(int number, Random random) =>
        random.Next(number % 200 == 0 ? 32 << 20 : number % 10 == 0 ? 2 << 20 : 32 << 10);

    private void Report(S3Context context, string load, Server[] servers, Func<Server, IEnumerable<double>> seconds)
    {
        context.Report.Add(Name, $"{load}: {servers[0].Name}", "s", seconds(servers[0]));
        foreach (var other in servers[1..])
        {
            var ratios = seconds(other).Zip(seconds(servers[0]), (theirs, ours) => theirs / ours);
            context.Report.Add(Name, $"{load}: speed of {servers[0].Name} / {other.Name}", "×", ratios);
        }
    }
}
