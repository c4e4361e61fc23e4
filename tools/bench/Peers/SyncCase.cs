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
        long bytes = await WriteTreeAsync(tree, token);
        context.Report.Note($"The mixed tree has {files:N0} files with {bytes >> 20} MiB.");
        foreach (string client in ((string[])["rclone", "aws"]).Where(group.Has))
        {
            var times = servers.ToDictionary(server => server.Name, _ => new List<(double Up, double Down)>());
            for (int round = 0; round < context.Rounds; round++)
            {
                foreach (var server in servers)
                {
                    string remote = $"{(client == "aws" ? "s3://" : ":s3:")}{S3Context.Bucket}/{client}-{round}";
                    string copy = context.NewFolder("copy");
                    double up = await SyncAsync(client, server.Target, tree, remote, token);
                    times[server.Name].Add((up, await SyncAsync(client, server.Target, remote, copy, token)));
                    await PeerProcess.RunAsync(["diff", "-r", tree, copy], token);
                    Directory.Delete(copy, recursive: true);
                }
            }

            Report(context, $"{client} sync up", servers, server => times[server.Name].Select(time => time.Up));
            Report(context, $"{client} sync down", servers, server => times[server.Name].Select(time => time.Down));
        }
    }

    /// <summary>Returns the seconds that it took. The client reads none of the user's configuration.</summary>
    private static async Task<double> SyncAsync(
        string client, S3Target target, string from, string to, CancellationToken token)
    {
        string endpoint = target.Endpoint.ToString();
        string[] words = client == "aws"
            ? ["s3", "sync", "--only-show-errors", "--endpoint-url", endpoint, "--ca-bundle", target.Certificate!]
            : [
                "sync", "--config=", "--s3-provider=Minio", "--s3-env-auth", "--s3-endpoint", endpoint,
                "--ca-cert", target.Certificate!,
            ];
        string[] environment =
        [
            "env", "-i", $"PATH={Environment.GetEnvironmentVariable("PATH")}", "AWS_EC2_METADATA_DISABLED=true",
            "AWS_CONFIG_FILE=/dev/null", "AWS_SHARED_CREDENTIALS_FILE=/dev/null", $"AWS_DEFAULT_REGION={target.Region}",
            $"AWS_ACCESS_KEY_ID={target.AccessKey}", $"AWS_SECRET_ACCESS_KEY={target.SecretKey}",
        ];
        long began = TimeProvider.System.GetTimestamp();
        await PeerProcess.RunAsync([.. environment, client, .. words, from, to], token);
        return TimeProvider.System.GetElapsedTime(began).TotalSeconds;
    }

    /// <summary>One file in 200 has up to 32 MiB, one in ten up to 2 MiB, and the others up to 32 KiB.</summary>
    private async Task<long> WriteTreeAsync(string tree, CancellationToken token)
    {
        var random = new Random(1);
        long bytes = 0;
        for (int number = 0; number < files; number++)
        {
            int bytesMax = number % 200 == 0 ? 32 << 20 : number % 10 == 0 ? 2 << 20 : 32 << 10;
            byte[] content = new byte[random.Next(bytesMax)];
            random.NextBytes(content);
            var folder = Directory.CreateDirectory($"{tree}/{number / 100}/{number / 20 % 5}");
            await File.WriteAllBytesAsync($"{folder}/{number}.bin", content, token);
            bytes += content.Length;
        }

        return bytes;
    }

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
