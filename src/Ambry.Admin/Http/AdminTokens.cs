using System.Security.Cryptography;
using System.Text;
using Ambry.Access;
using Ambry.Configuration;
using Microsoft.Extensions.Logging;

namespace Ambry.Admin;

/// <summary>
/// The accepted admin tokens and their rights. Token files are reloaded when they change. Thread safe.
/// </summary>
internal sealed class AdminTokens
{
    private readonly IReadOnlyList<Source> _sources;

    private AdminTokens(IReadOnlyList<Source> sources)
    {
        _sources = sources;
    }

    /// <exception cref="StartupException">A file is unreadable or invalid.</exception>
    public static async Task<AdminTokens> LoadAsync(
        IEnumerable<AdminTokenSetting> settings, TimeProvider time, CancellationToken token)
    {
        var sources = new List<Source>();
        foreach (AdminTokenSetting setting in settings)
        {
            sources.Add(new Source(
                AdminAccess.ToOperator(setting.Name, setting.Right),
                setting.Text is { } text ? [text] : [],
                setting.File is { } file
                    ? await SecretFile.LoadAsync(file, AdminToken.FaultOf, time, token)
                    : null));
        }

        return new AdminTokens(sources);
    }

    /// <summary>Finds the token's principal in constant time; null for an unknown token.</summary>
    public async ValueTask<Principal?> FindAsync(string shown, ILogger logger, CancellationToken token)
    {
        byte[] digest = SHA256.HashData(Encoding.UTF8.GetBytes(shown));
        Principal? found = null;
        foreach (Source source in _sources)
        {
            IReadOnlyList<string> known = source.File is { } file ? await file.FindAsync(logger, token) : source.Texts;
            foreach (string text in known)
            {
                bool isIt = CryptographicOperations.FixedTimeEquals(
                    digest, SHA256.HashData(Encoding.UTF8.GetBytes(text)));
                if (isIt && (found is null || source.Caller.Right > found.Right))
                {
                    found = source.Caller;
                }
            }
        }

        return found;
    }

    private sealed record Source(Principal Caller, IReadOnlyList<string> Texts, SecretFile? File);
}
