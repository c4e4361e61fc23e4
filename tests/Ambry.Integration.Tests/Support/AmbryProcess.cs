using System.Diagnostics;

namespace Ambry.Integration.Tests.Support;

/// <summary>The real executable, for tests of signals, exit codes, output and metrics.</summary>
public sealed class AmbryProcess(string? dataFolder = null) : TestServer(dataFolder)
{
    private Process? _process;

    public int ProcessId => _process!.Id;

    /// <summary>Replaces the command line of `ambry dev` and its root keys; null keeps them.</summary>
    public string[]? CommandLine { get; set; }

    /// <summary>The program to start in place of `ambry`.</summary>
    public string? Executable { get; set; }

    /// <summary>Everything the process said on both streams so far.</summary>
    public OutputLog Output { get; } = new();

    public override async Task StartAsync(params string[] moreWords)
    {
        var ready = Output.WaitForAsync("Ambry.S3 is ready", Poll.Limit);
        Launch(moreWords);
        await ready;
    }

    /// <summary>Starts the process and waits for its end: for what must not start.</summary>
    public async Task<int> RunAsync(params string[] moreWords)
    {
        Launch(moreWords);
        using var limit = new CancellationTokenSource(Poll.Limit);
        await _process!.WaitForExitAsync(limit.Token);
        return _process.ExitCode;
    }

    /// <summary>kill -9: the process gets no chance to write anything.</summary>
    public async Task KillAsync()
    {
        _process!.Kill();
        await _process.WaitForExitAsync();
        Output.Clear();
    }

    /// <summary>SIGTERM, and the exit code after the drain.</summary>
    public async Task<int> TerminateAsync()
    {
        await SendTerminateAsync();
        return await WaitForExitAsync();
    }

    /// <summary>SIGTERM alone: the drain has begun, or is about to.</summary>
    public async Task SendTerminateAsync()
    {
        using var kill = Process.Start("sh", ["-c", $"kill -TERM {_process!.Id}"]);
        await kill.WaitForExitAsync();
    }

    public async Task<int> WaitForExitAsync()
    {
        using var limit = new CancellationTokenSource(Poll.Limit);
        await _process!.WaitForExitAsync(limit.Token);
        Output.Clear();
        return _process.ExitCode;
    }

    protected override async Task EndAsync()
    {
        if (_process is { HasExited: false })
        {
            await KillAsync();
        }

        _process?.Dispose();
    }

    private void Launch(string[] moreWords)
    {
        string[] words = [.. CommandLine ?? DevWords, .. moreWords];
        ProcessStartInfo start = Executable is null ? Programs.ToStart("ambry", words) : new(Executable, words);
        start.Environment["AMBRY_ACCESS_KEY"] = CommandLine is null ? AccessKey : null;
        start.Environment["AMBRY_SECRET_KEY"] = CommandLine is null ? SecretKey : null;
        foreach ((string name, string value) in Variables)
        {
            start.Environment[name] = value;
        }

        _process?.Dispose();
        _process = ChildProcess.Launch(start, Output);
    }
}
