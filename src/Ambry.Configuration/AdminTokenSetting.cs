using Ambry.Access;

namespace Ambry.Configuration;

/// <summary>A configured token. Immutable; the secret is never printed.</summary>
/// <param name="Name">Identifies the token's user in the log.</param>
/// <param name="Text">The token itself; null when it is in the file.</param>
/// <param name="File">A file with one token per line; null when the text is set.</param>
internal sealed record AdminTokenSetting(string Name, OperatorRight Right, string? Text, string? File)
{
    /// <summary>The log name of the primary token: `adminToken` or `AMBRY_ADMIN_TOKEN`.</summary>
    public const string FirstName = "admin";

    /// <summary>The log name of a local caller, when no token is required.</summary>
    public const string LocalName = "local";

    public static AdminTokenSetting First(string text) => new(FirstName, OperatorRight.Operate, text, null);

    public override string ToString() => $"{nameof(AdminTokenSetting)} {Name}";
}
