using System.Security.Cryptography;
using System.Text;
using Ambry.Access;
using Ambry.Disks;
using Ambry.Host.Admin;

namespace Ambry.Host.Dev;

/// <summary>
/// The operators' token that `ambry dev` makes when it was given none: kept beside the root keys, readable by the owner
/// alone. Stateless.
/// </summary>
internal static class AdminTokenFile
{
    /// <summary>`ambryctl` looks for this name too.</summary>
    public const string FileName = "admin-token";

    private const int Length = 40;
    private const string Alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    /// <summary>The file as a source of tokens; made when it is missing.</summary>
    /// <param name="folder">That of a store which this process holds.</param>
    public static async Task<AdminTokenSetting> FindAsync(string folder, CancellationToken token)
    {
        using var disk = new FileDisk(folder);
        if (!disk.FileExists(FileName))
        {
            string made = RandomNumberGenerator.GetString(Alphabet, Length);
            await disk.WriteSecretAsync(FileName, Encoding.ASCII.GetBytes(made + "\n"), token);
        }

        return new AdminTokenSetting(
            AdminTokenSetting.FirstName, OperatorRight.Operate, null, Path.Combine(folder, FileName));
    }
}
