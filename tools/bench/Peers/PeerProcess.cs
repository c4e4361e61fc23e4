using System.Diagnostics;
using Ambry.Bench.Cluster;
using Ambry.Bench.S3;
using Ambry.Testing.Processes;

namespace Ambry.Bench.Peers;

/// <summary>Another S3 server on the loopback, with its own folder and an empty bucket. Disposing kills it.</summary>
internal sealed class PeerProcess : IAsyncDisposable
{
    public const string AccessKey = "GK0123456789abcdef01234567";
    public const string SecretKey = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";
    public const string Region = "us-east-1";

    private readonly Launcher _process;

    /// <param name="command">The executable and its arguments.</param>
    public PeerProcess(string folder, int port, string[] command, params (string Name, string Value)[] variables)
    {
        var start = new ProcessStartInfo(command[0], command[1..]) { WorkingDirectory = folder };
        start.Environment["HOME"] = folder;
        start.Environment.Remove("AMBRY_ACCESS_KEY");
        start.Environment.Remove("AMBRY_SECRET_KEY");
        foreach (var (name, value) in variables)
        {
            start.Environment[name] = value;
        }

        _process = new Launcher(command[0]) { LogFile = Path.Combine(folder, "output.log") };
        _process.Start(start);
        Target = new S3Target(new Uri($"http://127.0.0.1:{port}"), AccessKey, SecretKey, Region);
    }

    public S3Target Target { get; private set; }

    public int ProcessId => _process.Id;

    /// <summary>Makes <see cref="Target"/> use TLS and trust the server's certificate.</summary>
    public void UseTls(string certificate) =>
        Target = Target with { Endpoint = new Uri($"https://{Target.Endpoint.Authority}"), Certificate = certificate };

    /// <summary>Runs a command to its end and returns its output.</summary>
    /// <exception cref="InvalidOperationException">It failed.</exception>
    public static async Task<string> RunAsync(string[] command, CancellationToken token, string input = "")
    {
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start) ?? throw new InvalidOperationException($"No {command[0]}.");
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        string[] output = await Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(token), process.StandardError.ReadToEndAsync(token));
        await process.WaitForExitAsync(token);
        return process.ExitCode == 0
            ? output[0]
            : throw new InvalidOperationException($"{string.Join(' ', command)}: {output[1]}");
    }

    /// <summary>Repeats a step of the set-up while the server is starting.</summary>
    public Task RetryAsync(Func<Task> step, CancellationToken token) => _process.WaitUntilReadyAsync(
        async _ =>
        {
            try
            {
                await step();
                return null;
            }
            catch (Exception fault) when (fault is HttpRequestException or InvalidOperationException)
            {
                return fault.Message;
            }
        },
        token);

    /// <summary>Returns once the bucket takes an object, which may be later than its creation.</summary>
    public async Task CreateBucketAsync(CancellationToken token)
    {
        await RetryAsync(() => Buckets.CreateAsync(Target, S3Context.Bucket, token), token);
        await RetryAsync(
            () => Filling.PutAsync(Target, [$"/{S3Context.Bucket}/first"], S3Loads.Content(4 << 10), token), token);
    }

    public ValueTask DisposeAsync() => _process.DisposeAsync();
}
