using System.Diagnostics;
using System.Globalization;

namespace Ambry.Bench.Engine;

/// <summary>A child process of this tool and its line of results. Killed on dispose if it is still running.</summary>
internal sealed class Child : IDisposable
{
    private readonly Process _process;

    private Child(Process process)
    {
        _process = process;
    }

    public static Child Start(params string[] arguments) => StartVerb(ChildCommand.Verb, arguments);

    public static Child StartVerb(string verb, params string[] arguments)
    {
        string self = Environment.ProcessPath ?? throw new InvalidOperationException("This process has no path.");
        // Either the tool's own executable, or dotnet with its assembly.
        string[] assembly = Path.GetFileNameWithoutExtension(self) == "dotnet" ? [typeof(Child).Assembly.Location] : [];
        var start = new ProcessStartInfo(self, [.. assembly, verb, .. arguments])
        {
            RedirectStandardOutput = true,
        };
        return new Child(Process.Start(start) ?? throw new InvalidOperationException("The child does not start."));
    }

    /// <summary>Waits for the line that begins with a name; returns the fields after it.</summary>
    public async Task<string[]> ReceiveAsync(string name, CancellationToken token)
    {
        while (await _process.StandardOutput.ReadLineAsync(token) is { } line)
        {
            string[] fields = line.Split(' ');
            if (fields[0] == name)
            {
                return fields[1..];
            }
        }

        throw new InvalidOperationException($"The child ended before it printed '{name}'.");
    }

    public static double Number(string name) => double.Parse(name, CultureInfo.InvariantCulture);

    /// <summary>SIGKILL: nothing is written, flushed or closed.</summary>
    public async Task KillAsync(CancellationToken token)
    {
        _process.Kill();
        await _process.WaitForExitAsync(token);
    }

    public async Task EndAsync(CancellationToken token)
    {
        await _process.WaitForExitAsync(token);
        if (_process.ExitCode != 0)
        {
            throw new InvalidOperationException($"The child ended with {_process.ExitCode}.");
        }
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
        }

        _process.Dispose();
    }
}
