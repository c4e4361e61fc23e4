using System.Security.Cryptography;
using System.Text;
using Ambry.Access;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Node.DiskSets;

namespace Ambry.Host.Dev;

/// <summary>
/// The admin token that a server generates when none is given. Stored next to the root keys, readable only by the
/// owner. Stateless.
/// </summary>
internal static class AdminTokenFile
{
    /// <summary>`ambryctl` looks for this name too.</summary>
    public const string FileName = "admin-token";

    private const int Length = 40;
    private const string Alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    /// <summary>Returns the file as a token source, and creates it if missing.</summary>
    /// <param name="folder">The folder of a store that this process has open.</param>
    public static async Task<AdminTokenSetting> FindAsync(string folder, CancellationToken token)
    {
        using var disk = new FileDisk(folder);
        if (!disk.FileExists(FileName))
        {
            await CreateAsync(disk, token);
        }

        return new AdminTokenSetting(
            AdminTokenSetting.FirstName, OperatorRight.Operate, null, Path.Combine(folder, FileName));
    }

    /// <summary>Returns the token that all disks of a set hold, and creates it if missing.</summary>
    /// <exception cref="StartupException">The file holds no usable token.</exception>
    public static async Task<AdminTokenSetting> FindAsync(RunningSet set, CancellationToken token)
    {
        if (set.FindText(FileName) is null)
        {
            await CreateAsync(set, token);
        }

        string text = set.FindText(FileName)!.Trim();
        return AdminToken.FaultOf(text, null) is { } fault
            ? throw new StartupException($"{set.Name}/{FileName} {fault}.")
            : AdminTokenSetting.First(text);
    }

    private static ValueTask CreateAsync(ISecretFolder folder, CancellationToken token) => folder.WriteSecretAsync(
        FileName, Encoding.ASCII.GetBytes(RandomNumberGenerator.GetString(Alphabet, Length) + "\n"), token);
}
