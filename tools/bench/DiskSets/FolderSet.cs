using Ambry.Bench.Cluster;
using Ambry.Bench.Peers;
using Ambry.Bench.S3;

namespace Ambry.Bench.DiskSets;

/// <summary>`ambry` or `minio` on four folders, by the same command line. It can be restarted.</summary>
/// <param name="options">Further arguments.</param>
internal sealed class FolderSet(string name, string program, string folder, params string[] options)
    : IAsyncDisposable
{
    public const int Count = 4;

    private PeerProcess? _server;

    public S3Target Target => _server!.Target;

    public Subject Subject =>
        new(name, Target.Endpoint, _server!.ProcessId, new UrlSigner(Target, TimeProvider.System.GetUtcNow()));

    /// <param name="number">From 1.</param>
    public string FolderOf(int number) => Path.Combine(folder, $"data{number}");

    /// <summary>Starts a new store, and creates the bucket.</summary>
    public Task CreateAsync(CancellationToken token)
    {
        for (int number = 1; number <= Count; number++)
        {
            Directory.CreateDirectory(FolderOf(number));
        }

        return Start().CreateBucketAsync(token);
    }

    /// <summary>Starts the stopped store, and returns once it takes an object.</summary>
    public Task RestartAsync(CancellationToken token) => Start().RetryAsync(
        () => Filling.PutAsync(Target, [$"/{S3Context.Bucket}/first"], S3Loads.Content(4 << 10), token), token);

    /// <summary>The length of all files. Each log also allocates its open segment ahead, whatever it holds.</summary>
    public double Mebibytes => MebibytesOf(folder);

    public static double MebibytesOf(string path) => new DirectoryInfo(path)
        .EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Exists ? file.Length : 0) / 1048576.0;

    /// <summary>Kills the server, and keeps the folders.</summary>
    public async ValueTask DisposeAsync()
    {
        await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);
        _server = null;
    }

    private PeerProcess Start() =>
        _server = Minio.Start(program, folder, LocalCluster.FreePort(), [$"{folder}/data{{1...{Count}}}", .. options]);
}
