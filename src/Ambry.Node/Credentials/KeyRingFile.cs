using System.Text;
using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Identity.Secrets;

namespace Ambry.Node.Credentials;

/// <summary>
/// Loads the key ring from the environment, else the configured file, else a file in the data folder. Immutable.
/// </summary>
/// <param name="configured">Null when no file is configured.</param>
internal sealed class KeyRingFile(ISecretFolder disk, string? configured, Func<string, string?> environment)
{
    public const string Variable = "AMBRY_KEY_RING";

    /// <summary>In the data folder; readable only by the owner.</summary>
    public const string FileName = "keys";

    private const int FileBytesMax = 64 * 1024;

    /// <summary>The variable or file that the ring is read from, for messages.</summary>
    public string Origin =>
        environment(Variable) is { Length: > 0 } ? $"in {Variable}" : configured ?? $"{disk.Name}/{FileName}";

    /// <summary>Null when no source has a key ring.</summary>
    /// <exception cref="StartupException">The key ring is invalid or unreadable.</exception>
    public async ValueTask<KeyRing?> ReadAsync(CancellationToken token)
    {
        if (environment(Variable) is { Length: > 0 } given)
        {
            return Parse(given, Variable);
        }

        if (configured is not null)
        {
            byte[] named = await ConfigurationFile.ReadAsync(configured, FileBytesMax, token);
            return Parse(TextFile.Decode(named), configured);
        }

        return await disk.TryReadSecretAsync(FileName, FileBytesMax, token) is { } kept
            ? Parse(TextFile.Decode(kept), $"{disk.Name}/{FileName}")
            : null;
    }

    /// <summary>Reads the key ring, or creates one in the data folder.</summary>
    /// <exception cref="StartupException">The key ring is invalid or unreadable.</exception>
    public async ValueTask<KeyRing> ReadOrMakeAsync(CancellationToken token)
    {
        if (await ReadAsync(token) is { } ring)
        {
            return ring;
        }

        string text = "# Opens the access keys and encrypted objects here and in backups. Keep a copy elsewhere.\n"
            + KeyRing.NewKey() + "\n";
        await disk.WriteSecretAsync(FileName, Encoding.UTF8.GetBytes(text), token);
        return KeyRing.Parse(text);
    }

    /// <summary>Appends a valid ring to that of the folder, whose own keys may have sealed something.</summary>
    /// <exception cref="StartupException">The two have too many keys together.</exception>
    public static async Task AddAsync(ISecretFolder folder, byte[] given, CancellationToken token)
    {
        string origin = $"{folder.Name}/{FileName}";
        if (await folder.TryReadSecretAsync(FileName, FileBytesMax, token) is not { } kept)
        {
            await folder.WriteSecretAsync(FileName, given, token);
            return;
        }

        string both = $"{TextFile.Decode(kept).TrimEnd()}\n{TextFile.Decode(given)}";
        if (Parse(TextFile.Decode(given), origin).Ids.Except(Parse(TextFile.Decode(kept), origin).Ids).Any())
        {
            Parse(both, origin);
            await folder.WriteSecretAsync(FileName, Encoding.UTF8.GetBytes(both), token);
        }
    }

    private static KeyRing Parse(string text, string origin)
    {
        try
        {
            return KeyRing.Parse(text);
        }
        catch (FormatException fault)
        {
            throw new StartupException(
                $"{origin} does not hold: {fault.Message}. Put a damaged key ring back from a copy.", fault);
        }
    }
}
