using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Ambry.Faults.Disks;
using Ambry.Faults.Targets;

namespace Ambry.Faults.Local;

/// <summary>
/// A local cluster process: this program running as a server with injectable disk faults. It exits with its parent. Not
/// thread safe: <see cref="LocalCluster"/> has the lock.
/// </summary>
internal sealed class LocalNode(string name, string role, int? port, int adminPort, string folder) : IAsyncDisposable
{
    /// <summary>The exit code of a server that reported a fatal error. Any other code is a crash.</summary>
    private const int GaveUp = 1;

    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(60);

    private readonly Dictionary<string, string> _diskStates = [];
    private Process? _process;
    private StreamWriter? _log;

    public string Name => name;

    public string Role => role;

    /// <summary>Where peers connect; null for a gateway. Each further disk has the next port.</summary>
    public int? Port => port;

    /// <summary>Where clients connect; null unless it is a gateway.</summary>
    public int? S3Port { get; init; }

    /// <summary>The names of its disks.</summary>
    public IReadOnlyList<string> Disks { get; init; } = [DiskSwitches.Unnamed];

    /// <summary>The folders or URLs of a machine, and its addresses.</summary>
    public IReadOnlyList<string> Arguments { get; set; } = [];

    public string Admin => string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{adminPort}");

    public string Folder => folder;

    public string LogFile => Path.Combine(folder, "log");

    private string DataFolder => Path.Combine(folder, "data");

    public string FolderOf(string disk) => Path.Combine(DataFolder, disk);

    /// <param name="program">An `ambry` executable to run in place of this program.</param>
    public void Start(IReadOnlyDictionary<string, string> environment, string? program = null)
    {
        var start = new ProcessStartInfo(program ?? Environment.ProcessPath!)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = folder,
        };
        if (program is null && Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet")
        {
            start.ArgumentList.Add(typeof(LocalNode).Assembly.Location);
        }

        foreach (string argument in (string[])["server", .. Arguments, "--config", Path.Combine(folder, "node.json")])
        {
            start.ArgumentList.Add(argument);
        }

        foreach ((string variable, string value) in environment)
        {
            start.Environment[variable] = value;
        }

        _log = new StreamWriter(LogFile, append: true) { AutoFlush = true };
        TextWriter log = TextWriter.Synchronized(_log);
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, line) => log.WriteLine(line.Data);
        _process.ErrorDataReceived += (_, line) => log.WriteLine(line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        WriteDiskFaults();
    }

    /// <summary>Restarts the process after it exited with an error, as a service manager does.</summary>
    /// <exception cref="FaultException">The process crashed.</exception>
    public async Task RestartIfEndedAsync(IReadOnlyDictionary<string, string> environment)
    {
        if (_process is not { HasExited: true })
        {
            return;
        }

        if (_process.ExitCode != GaveUp)
        {
            throw new FaultException($"{name} ended by itself with {_process.ExitCode}; see {LogFile}.");
        }

        // Its last lines must reach the log before that is closed.
        await _process.WaitForExitAsync();
        await CloseAsync();
        Start(environment);
    }

    /// <summary>Stops the process gracefully and waits for its exit.</summary>
    /// <exception cref="FaultException">The process does not exit, or exits with an error.</exception>
    public async Task StopAsync(CancellationToken token)
    {
        await WaitUntilListeningAsync(token);
        await SignalAsync("TERM", token);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(StopLimit);
        try
        {
            await _process!.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            throw new FaultException($"{name} has not ended {StopLimit.TotalSeconds} s after SIGTERM; see {LogFile}.");
        }

        int code = _process.ExitCode;
        await CloseAsync();
        if (code != 0)
        {
            throw new FaultException($"{name} ended with {code} after SIGTERM; see {LogFile}.");
        }
    }

    public async Task KillAsync()
    {
        _process!.Kill();
        await _process.WaitForExitAsync();
        await CloseAsync();
    }

    /// <summary>Deletes all data of a stopped process.</summary>
    public void Wipe() => Directory.Delete(DataFolder, recursive: true);

    /// <summary>Takes a disk from the running process. The rename removes all its files at once.</summary>
    public void RemoveDisk(string disk) => Directory.Move(FolderOf(disk), FolderOf($"former-{disk}"));

    /// <summary>Puts an empty disk in the place of a removed one.</summary>
    public void InsertDisk(string disk)
    {
        Directory.Delete(FolderOf($"former-{disk}"), recursive: true);
        Directory.CreateDirectory(FolderOf(disk));
    }

    public Task PauseAsync(CancellationToken token) => SignalAsync("STOP", token);

    public Task ResumeAsync(CancellationToken token) => SignalAsync("CONT", token);

    /// <summary>Sets the state of the node's disks; <see cref="DiskSwitch"/> defines the commands.</summary>
    /// <param name="disk">Null for all.</param>
    public void SetDisks(string state, string? disk)
    {
        foreach (string one in disk is null ? Disks : [disk])
        {
            _diskStates[one] = state;
        }

        WriteDiskFaults();
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is { HasExited: false })
        {
            _process.Kill();
            await _process.WaitForExitAsync();
        }

        await CloseAsync();
    }

    /// <summary>
    /// A process that has only just started has no signal handler yet, and SIGTERM would kill it. It installs the
    /// handler before it listens, and opens its stores afterwards.
    /// </summary>
    private async Task WaitUntilListeningAsync(CancellationToken token)
    {
        long began = Stopwatch.GetTimestamp();
        while (!_process!.HasExited)
        {
            try
            {
                using var probe = new TcpClient();
                await probe.ConnectAsync(IPAddress.Loopback, adminPort, token);
                return;
            }
            catch (SocketException) when (Stopwatch.GetElapsedTime(began) < StopLimit)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100), token);
            }
            catch (SocketException)
            {
                throw new FaultException($"{name} does not listen after {StopLimit.TotalSeconds} s; see {LogFile}.");
            }
        }
    }

    private void WriteDiskFaults()
    {
        try
        {
            _process!.StandardInput.Write(string.Concat(_diskStates.Select(pair => $"{pair.Key} {pair.Value}\n")));
            _process.StandardInput.Flush();
        }
        catch (IOException)
        {
            // The process has exited; the next one gets the state when it starts.
            return;
        }
    }

    private async Task CloseAsync()
    {
        _process?.Dispose();
        _process = null;
        if (_log is not null)
        {
            await _log.DisposeAsync();
            _log = null;
        }
    }

    private async Task SignalAsync(string signal, CancellationToken token)
    {
        string id = _process!.Id.ToString(CultureInfo.InvariantCulture);
        using Process kill = Process.Start("sh", ["-c", $"kill -{signal} {id}"]);
        await kill.WaitForExitAsync(token);
        if (kill.ExitCode != 0)
        {
            throw new FaultException($"{name} could not be sent SIG{signal}.");
        }
    }
}
