using Ambry.ClusterMap;
using Ambry.Handles;
using Microsoft.Extensions.Logging;

namespace Ambry.Configuration;

/// <summary>
/// A file with one secret per line, which may be replaced at run time. All lines are accepted, so that old and new
/// secrets can overlap during a rotation. Thread safe.
/// </summary>
internal sealed class SecretFile : ISecretSource
{
    /// <summary>Fits several secrets of maximum length.</summary>
    private const long FileBytesMax = 64 * 1024;

    private readonly string _path;
    private readonly RenewedFiles<IReadOnlyList<string>> _lines;

    private SecretFile(string path, RenewedFiles<IReadOnlyList<string>> lines)
    {
        _path = path;
        _lines = lines;
    }

    /// <summary>Never empty. A change produces a new list instance.</summary>
    public IReadOnlyList<string> Current => _lines.Current;

    /// <param name="faultOf">Returns a secret's validation error; null when it is valid.</param>
    /// <exception cref="StartupException">The file is unreadable or invalid.</exception>
    public static async Task<SecretFile> LoadAsync(
        string path, Func<string, string?> faultOf, TimeProvider time, CancellationToken token) =>
        new(path, await RenewedFiles<IReadOnlyList<string>>.LoadAsync(
            (known, stop) => ReadAsync(path, faultOf, known, stop), time, token));

    /// <summary>Returns the file's secrets, which may be a few seconds stale.</summary>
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
