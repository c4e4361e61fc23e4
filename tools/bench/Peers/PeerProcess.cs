using System.Diagnostics;
using Ambry.Bench.Cluster;
using Ambry.Bench.S3;

namespace Ambry.Bench.Peers;

/// <summary>Another S3 server on the loopback, with its own folder and an empty bucket. Disposing kills it.</summary>
internal sealed class PeerProcess : IAsyncDisposable
{
    public const string AccessKey = "GK0123456789abcdef01234567";
    public const string SecretKey = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";
    public const string Region = "us-east-1";

    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(90);

    private readonly Process _process;
    private readonly string _log;

    /// <param name="command">The executable and its arguments.</param>
    public PeerProcess(string folder, int port, string[] command, params (string Name, string Value)[] variables)
    {
        _log = Path.Combine(folder, "output.log");
        var start = new ProcessStartInfo("sh", ["-c", "exec \"$@\" >\"$0\" 2>&1", _log, .. command])
        {
            WorkingDirectory = folder,
        };
        start.Environment["HOME"] = folder;
        start.Environment.Remove("AMBRY_ACCESS_KEY");
        start.Environment.Remove("AMBRY_SECRET_KEY");
        foreach (var (name, value) in variables)
        {
            start.Environment[name] = value;
        }

        _process = Process.Start(start) ?? throw new InvalidOperationException($"{command[0]} does not start.");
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
    public async Task RetryAsync(Func<Task> step, CancellationToken token)
    {
        long begun = TimeProvider.System.GetTimestamp();
        while (true)
        {
            try
            {
                await step();
                return;
            }
            catch (Exception fault) when (fault is HttpRequestException or InvalidOperationException)
            {
                if (_process.HasExited || TimeProvider.System.GetElapsedTime(begun) > StartMax)
                {
                    throw new InvalidOperationException(await File.ReadAllTextAsync(_log, token), fault);
                }

                await Task.Delay(TimeSpan.FromMilliseconds(20), token);
            }
        }
    }

    /// <summary>Returns once the bucket takes an object, which may be later than its creation.</summary>
    public async Task CreateBucketAsync(CancellationToken token)
    {
        await RetryAsync(() => Buckets.CreateAsync(Target, S3Context.Bucket, token), token);
        await RetryAsync(
            () => Filling.PutAsync(Target, [$"/{S3Context.Bucket}/first"], S3Loads.Content(4 << 10), token), token);
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }
}
