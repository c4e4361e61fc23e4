using System.ComponentModel;
using System.Diagnostics;
using Ambry.Configuration;
using Ambry.Identity.Secrets;
using Ambry.Node.Credentials;

namespace Ambry.Host.Encryption;

/// <summary>Obtains the key ring from a program, such as the client of a secret store. Stateless.</summary>
internal static class KeyRingCommand
{
    private const int OutputLengthMax = 64 * 1024;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>The environment, with the command's output in place of an unset key ring variable.</summary>
    /// <exception cref="StartupException">The command failed or printed no key ring.</exception>
    public static async Task<Func<string, string?>> ExtendEnvironmentAsync(
        IReadOnlyList<string> command, Func<string, string?> environment, CancellationToken token)
    {
        if (command.Count == 0 || environment(KeyRingFile.Variable) is { Length: > 0 })
        {
            return environment;
        }

        try
        {
            string ring = await RunAsync(command, token);
            KeyRing.Parse(ring);
            return name => name == KeyRingFile.Variable ? ring : environment(name);
        }
        catch (Exception fault) when (fault is Win32Exception or FormatException or TimeoutException)
        {
            throw new StartupException($"{EncryptionSettings.RingCommandKey.Name} failed: {fault.Message}", fault);
        }
    }

    private static async Task<string> RunAsync(IReadOnlyList<string> command, CancellationToken token)
    {
        using Process process = Process.Start(
            new ProcessStartInfo(command[0], command.Skip(1)) { RedirectStandardOutput = true })!;
        try
        {
            return await ReadAsync(process, token).WaitAsync(Limit, TimeProvider.System, token);
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }
    }

    private static async Task<string> ReadAsync(Process process, CancellationToken token)
    {
        char[] output = new char[OutputLengthMax];
        int length = await process.StandardOutput.ReadBlockAsync(output, token);
        if (length == output.Length)
        {
            throw new FormatException("its output is too long");
        }

        await process.WaitForExitAsync(token);
        return process.ExitCode == 0
            ? new string(output, 0, length)
            : throw new FormatException($"its exit code is {process.ExitCode}");
    }
}
