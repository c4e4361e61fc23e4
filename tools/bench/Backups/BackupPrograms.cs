using System.Diagnostics;
using Ambry.Bench.Cluster;
using Ambry.Bench.Peers;
using Ambry.Bench.S3;

namespace Ambry.Bench.Backups;

/// <summary>A new MinIO with an empty place for each program. Disposing removes the store's backup too.</summary>
internal sealed class BackupPrograms(S3Context context, SingleNode node, string tree, string folder, PeerProcess minio)
    : IAsyncDisposable
{
    private string Vault => $"{minio.Target.Endpoint}{S3Context.Bucket}";

    public static async Task<BackupPrograms> StartAsync(
        S3Context context, SingleNode node, string tree, CancellationToken token)
    {
        string folder = context.NewFolder("vault");
        PeerProcess minio = Minio.Start("minio", folder, LocalCluster.FreePort(), $"{folder}/data");
        var programs = new BackupPrograms(context, node, tree, folder, minio);
        try
        {
            await minio.CreateBucketAsync(token);
            await PeerProcess.RunAsync(programs.Restic("init"), token);
            string[] add = programs.Control(
                "add", "bench", $"{programs.Vault}/ambry", "--new-key", $"{folder}/key", "--every", "0s",
                "--access-key", minio.Target.AccessKey, "--secret-key", minio.Target.SecretKey);
            await PeerProcess.RunAsync(add, token);
            return programs;
        }
        catch (InvalidOperationException)
        {
            await minio.DisposeAsync();
            throw;
        }
    }

    public async Task<double> TimeAsync(string program, CancellationToken token)
    {
        var watch = Stopwatch.StartNew();
        await PeerProcess.RunAsync(
            program switch { "ambry" => Control("run", "bench"), "restic" => Restic("backup", tree), _ => Rclone() },
            token);
        return watch.Elapsed.TotalSeconds;
    }

    public async ValueTask DisposeAsync()
    {
        await minio.DisposeAsync();
        Directory.Delete(folder, recursive: true);
        await PeerProcess.RunAsync(Control("remove", "bench"), default);
    }

    private static string Remote(S3Target target, string prefix) =>
        $":s3,provider=Minio,endpoint='{target.Endpoint}',access_key_id={target.AccessKey},"
        + $"secret_access_key={target.SecretKey}:{S3Context.Bucket}/{prefix}";

    private string[] Control(params string[] words)
    {
        string beside = Path.Combine(Path.GetDirectoryName(context.Binary)!, "ambryctl");
        string program = File.Exists(beside) ? beside : "tools/ambryctl/bin/Release/net11.0/ambryctl";
        return [program, "backup", .. words, "--admin", $"{node.Admin}"];
    }

    private string[] Restic(params string[] words) =>
    [
        .. FolderCopies.EnvironmentOf(minio.Target), "RESTIC_PASSWORD=bench",
        "restic", "--quiet", "--repo", $"s3:{Vault}/restic", "--cache-dir", $"{folder}/cache", .. words,
    ];

    /// <summary>With the flags that spare it a request for each object.</summary>
    private string[] Rclone() =>
    [
        .. FolderCopies.EnvironmentOf(minio.Target),
        "rclone", "sync", "--config=", "--checksum", "--fast-list", "--transfers=16", "--s3-no-head",
        "--s3-no-check-bucket", Remote(node.Target, "tree"), Remote(minio.Target, "rclone"),
    ];
}
