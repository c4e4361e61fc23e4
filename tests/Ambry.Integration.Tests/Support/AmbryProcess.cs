using System.Diagnostics;
using Ambry.Testing.Processes;

namespace Ambry.Integration.Tests.Support;

/// <summary>The real executable, for tests of signals, exit codes, output and metrics.</summary>
public sealed class AmbryProcess(string? dataFolder = null) : TestServer(dataFolder)
{
    private readonly Launcher _process = new("ambry") { Limit = Poll.Limit };

    public int ProcessId => _process.Id;

    /// <summary>Replaces the command line of `ambry dev` and its root keys; null keeps them.</summary>
    public string[]? CommandLine { get; set; }

    /// <summary>The program to start in place of `ambry`.</summary>
    public string? Executable { get; set; }

    /// <summary>A command that gets the program and its words as further arguments, and executes them.</summary>
    public string[] Wrapper { get; set; } = [];

    /// <summary>Everything the process said on both streams so far.</summary>
    public OutputLog Output => _process.Output;

    public override Task StartAsync(params string[] moreWords) => _process.StartAsync(ToStart(moreWords));

    /// <summary>Starts the process and waits for its end: for what must not start.</summary>
    public Task<int> RunAsync(params string[] moreWords)
    {
        _process.Start(ToStart(moreWords));
        return _process.WaitForExitAsync();
    }

    /// <summary>kill -9: the process gets no chance to write anything.</summary>
    public async Task KillAsync()
    {
        await _process.KillAsync();
        Output.Clear();
    }

    /// <summary>SIGTERM, and the exit code after the drain.</summary>
    public async Task<int> TerminateAsync()
    {
        await SendTerminateAsync();
        return await WaitForExitAsync();
    }

    /// <summary>SIGTERM alone: the drain has begun, or is about to.</summary>
    public Task SendTerminateAsync() => _process.SignalAsync("TERM");

    public async Task<int> WaitForExitAsync()
    {
        int code = await _process.WaitForExitAsync();
        Output.Clear();
        return code;
    }

    protected override async Task EndAsync() => await _process.DisposeAsync();

    private ProcessStartInfo ToStart(string[] moreWords)
    {
        string[] words = [.. CommandLine ?? DevWords, .. moreWords];
        ProcessStartInfo start = Executable is null ? Programs.ToStart("ambry", words) : new(Executable, words);
        if (Wrapper is [var wrapper, .. var options])
        {
            string[] before = [.. options, start.FileName];
            start.FileName = wrapper;
            before.Index().ToList().ForEach(word => start.ArgumentList.Insert(word.Index, word.Item));
        }

        start.Environment["AMBRY_ACCESS_KEY"] = CommandLine is null ? AccessKey : null;
        start.Environment["AMBRY_SECRET_KEY"] = CommandLine is null ? SecretKey : null;
        foreach ((string name, string value) in Variables)
        {
            start.Environment[name] = value;
        }

        return start;
    }
}
