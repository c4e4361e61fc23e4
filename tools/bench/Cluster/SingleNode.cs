using System.Diagnostics;
using System.Globalization;
using Ambry.Testing.Processes;

namespace Ambry.Bench.Cluster;

/// <summary>`ambry dev` on a folder of its own, which is deleted at the end.</summary>
internal sealed class SingleNode : IAsyncDisposable
{
    /// <summary>Enables TLS on the S3 endpoint.</summary>
    public const string CertificateOption = "--tls-certificate";

    private const string AccessKey = "bench-access";
    private const string SecretKey = "bench-secret-key";

    private readonly Launcher _process;
    private readonly string _folder;
    private bool _isStopped;

    private SingleNode(Launcher process, string folder, S3Target target, Uri admin, TimeSpan start)
    {
        _process = process;
        _folder = folder;
        Target = target;
        Admin = admin;
        Start = start;
    }

    public S3Target Target { get; }

    /// <summary>The admin listener.</summary>
    public Uri Admin { get; }

    /// <summary>The time from process start until it reported ready.</summary>
    public TimeSpan Start { get; }

    /// <summary>Whether disposing leaves the folder.</summary>
    public bool KeepsFolder { get; set; }

    public int ProcessId => _process.Id;

    /// <summary>The executable of a source tree's Release build.</summary>
    public static string BinaryOf(string repository) =>
        Path.Combine(repository, "src", "Ambry.Host", "bin", "Release", "net11.0", "ambry");

    /// <param name="options">Extra arguments for `ambry dev`.</param>
    public static async Task<SingleNode> StartAsync(
        string binary, string folder, CancellationToken token, params string[] options)
    {
        string listen = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{LocalCluster.FreePort()}");
        string admin = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{LocalCluster.FreePort()}");
        string[] arguments = ["dev", "--data", folder, "--listen", listen, "--admin", admin, .. options];
        var start = new ProcessStartInfo(binary, arguments);
        start.Environment["AMBRY_ACCESS_KEY"] = AccessKey;
        start.Environment["AMBRY_SECRET_KEY"] = SecretKey;
        long begun = TimeProvider.System.GetTimestamp();
        var process = new Launcher(binary) { Errors = Console.Error, Limit = Timeout.InfiniteTimeSpan };
        await process.StartAsync(start, token: token);
        string scheme = options.Contains(CertificateOption) ? "https" : "http";
        return new SingleNode(
            process,
            folder,
            new S3Target(new Uri($"{scheme}://{listen}"), AccessKey, SecretKey, "us-east-1"),
            new Uri($"http://{admin}"),
            TimeProvider.System.GetElapsedTime(begun));
    }

    /// <summary>Ends the process and leaves its folder to the next one, which then deletes it.</summary>
    /// <param name="signal">TERM, or KILL, after which nothing is written, flushed or closed.</param>
    public async Task StopAsync(string signal)
    {
        _isStopped = true;
        await _process.SignalAsync(signal);
        await _process.WaitForExitAsync();
        await _process.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (!_isStopped)
        {
            await StopAsync("TERM");
            if (!KeepsFolder)
            {
                Directory.Delete(_folder, recursive: true);
            }
        }
    }
}
