using Ambry.ClusterMap;
using Ambry.Handles;
using Ambry.Host.Configuration;
using Microsoft.Extensions.Logging;

namespace Ambry.Host;

/// <summary>
/// Secrets of an operator's file, one a line. All lines count, so that a new secret can stand beside the old one until
/// everybody has it. The file may be replaced while the process runs. Thread safe.
/// </summary>
internal sealed class SecretFile : ISecretSource
{
    /// <summary>Several of the longest secrets that there are.</summary>
    private const long FileBytesMax = 64 * 1024;

    private readonly string _path;
    private readonly RenewedFiles<IReadOnlyList<string>> _lines;

    private SecretFile(string path, RenewedFiles<IReadOnlyList<string>> lines)
    {
        _path = path;
        _lines = lines;
    }

    /// <summary>At least one. Another list when they changed.</summary>
    public IReadOnlyList<string> Current => _lines.Current;

    /// <param name="faultOf">What is wrong with a secret; null when it may be one.</param>
    /// <exception cref="StartupException">The file cannot be read, or holds something else.</exception>
    public static async Task<SecretFile> LoadAsync(
        string path, Func<string, string?> faultOf, TimeProvider time, CancellationToken token) =>
        new(path, await RenewedFiles<IReadOnlyList<string>>.LoadAsync(
            (known, stop) => ReadAsync(path, faultOf, known, stop), time, token));

    /// <summary>The secrets as the file has them now, or had them a few seconds ago.</summary>
    public ValueTask<IReadOnlyList<string>> FindAsync(ILogger logger, CancellationToken token) => _lines.FindAsync(
        taken => Log.SecretFileTaken(logger, taken.Count, _path), fault => Log.SecretFileKept(logger, fault), token);

    private static async Task<IReadOnlyList<string>> ReadAsync(
        string path, Func<string, string?> faultOf, IReadOnlyList<string>? known, CancellationToken token)
    {
        string text = TextFile.Decode(await ConfigurationFile.ReadAsync(path, FileBytesMax, token));
        string[] lines = text.Split(
            ['\r', '\n'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (lines.Length == 0)
        {
            throw new StartupException($"{path} is empty: it has to hold a secret, or several, one a line.");
        }

        for (int i = 0; i < lines.Length; i++)
        {
            if (faultOf(lines[i]) is { } fault)
            {
                throw new StartupException($"{path}: secret {i + 1} {fault}.");
            }
        }

        return known is not null && known.SequenceEqual(lines, StringComparer.Ordinal) ? known : lines;
    }
}
