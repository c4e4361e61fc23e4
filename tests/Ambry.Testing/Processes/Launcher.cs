using System.Diagnostics;
using System.Globalization;

namespace Ambry.Testing.Processes;

/// <summary>
/// Starts, awaits, signals and restarts one server process, for tests, benchmarks and fault runs. Each failed wait
/// throws a <see cref="LaunchException"/> with the end of the output. Disposing kills it. One caller at a time.
/// </summary>
public sealed class Launcher(string name) : IAsyncDisposable
{
    public const string ReadyLine = "Ambry.S3 is ready";

    private const int TailChars = 20_000;

    private Process? _process;
    private TextWriter? _file;
    private bool _wasAwaited;

    /// <summary>The lines of both outputs, unless they go to the <see cref="LogFile"/>.</summary>
    public OutputLog Output { get; } = new();

    /// <summary>For runs that are too long to keep their output in memory. Each start appends to it.</summary>
    public string? LogFile { get; init; }

    /// <summary>Gets a copy of the error output.</summary>
    public TextWriter? Errors { get; init; }

    /// <summary>The limit of each wait.</summary>
    public TimeSpan Limit { get; init; } = TimeSpan.FromMinutes(2);

    public int Id => _process!.Id;

    /// <summary>Null unless the process has ended by itself and nobody has awaited that.</summary>
    public int? ExitCode => !_wasAwaited && _process is { HasExited: true } ? _process.ExitCode : null;

    /// <summary>The start must have redirected it.</summary>
    public TextWriter Input => _process!.StandardInput;

    /// <summary>Kills an earlier process that still runs.</summary>
    public void Start(ProcessStartInfo start)
    {
        _process?.Kill();
        _process?.WaitForExit();
        Close();
        (start.RedirectStandardOutput, start.RedirectStandardError) = (true, true);

        // This setting of tests.runsettings would slow the start.
        start.Environment.Remove("DOTNET_TC_CallCountingDelayMs");
        (_process, _wasAwaited) = (Process.Start(start)!, false);
        _file = LogFile is null
            ? null
            : TextWriter.Synchronized(new StreamWriter(LogFile, append: true) { AutoFlush = true });
        Action<string?> add = _file is null ? Output.Add : _file.WriteLine;
        _process.OutputDataReceived += (_, line) => add(line.Data);
        _process.ErrorDataReceived += (_, line) =>
        {
            add(line.Data);
            Errors?.Write(line.Data is null ? "" : line.Data + '\n');
        };
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>Starts the process, and waits until its <see cref="Output"/> has a line with this text.</summary>
    public async Task StartAsync(ProcessStartInfo start, string ready = ReadyLine, CancellationToken token = default)
    {
        Task printed = Output.WaitForAsync(ready, Limit);
        Start(start);
        await Task.WhenAny(printed, _process!.WaitForExitAsync(token));
        token.ThrowIfCancellationRequested();
        if (!printed.IsCompletedSuccessfully)
        {
            throw Failure($"did not print '{ready}'");
        }
    }

    /// <param name="findFault">Returns why the process is not ready, or null.</param>
    public async Task WaitUntilReadyAsync(Func<CancellationToken, Task<string?>> findFault, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(Limit);
        using var pause = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        string? fault = "nothing was answered";
        try
        {
            while (!_process!.HasExited && (fault = await findFault(limit.Token)) is not null)
            {
                await pause.WaitForNextTickAsync(limit.Token);
            }
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            fault = $"{fault}, until the time was up";
        }

        if (fault is not null)
        {
            throw Failure($"is not ready: {fault}");
        }
    }

    /// <param name="signal">A name such as TERM or STOP.</param>
    public async Task SignalAsync(string signal)
    {
        // The id of a process that has ended may belong to another one.
        if (_process!.HasExited)
        {
            return;
        }

        using var kill = Process.Start("sh", ["-c", $"kill -{signal} {Id.ToString(CultureInfo.InvariantCulture)}"]);
        await kill.WaitForExitAsync();
        if (kill.ExitCode != 0 && !_process.HasExited)
        {
            throw Failure($"could not be sent SIG{signal}");
        }
    }

    /// <summary>Returns the exit code, once all output has arrived.</summary>
    public async Task<int> WaitForExitAsync(CancellationToken token = default)
    {
        try
        {
            await _process!.WaitForExitAsync(token).WaitAsync(Limit, token);
        }
        catch (TimeoutException)
        {
            throw Failure($"has not ended within {Limit}");
        }

        _wasAwaited = true;
        return _process.ExitCode;
    }

    /// <summary>Sends SIGTERM, and returns the exit code after the drain.</summary>
    public async Task<int> StopAsync(CancellationToken token = default)
    {
        await SignalAsync("TERM");
        return await WaitForExitAsync(token);
    }

    /// <summary>SIGKILL: the process gets no chance to write anything.</summary>
    public async Task KillAsync()
    {
        if (_process is not null)
        {
            _process.Kill();
            await WaitForExitAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        Close();
    }

    private void Close()
    {
        _process?.Dispose();
        _file?.Dispose();
        (_process, _file) = (null, null);
    }

    private LaunchException Failure(string what)
    {
        string output = LogFile is null ? Output.ToString() : File.ReadAllText(LogFile);
        string ending = ExitCode is { } code ? $" It ended with {code}." : "";
        return new($"{name} {what}.{ending} The end of {LogFile ?? "its output"}:\n"
            + output[Math.Max(0, output.Length - TailChars)..]);
    }
}
