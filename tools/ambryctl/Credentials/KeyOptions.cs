using System.CommandLine;
using Ambry.Control.Access;

namespace Ambry.Control.Credentials;

/// <summary>Options and output shared by the access key and user verbs.</summary>
internal static class KeyOptions
{
    public static readonly Option<bool> Json = new("--json")
    {
        Description = "As one JSON object.",
    };

    public static readonly Option<string> AccessKey = new("--access-key")
    {
        Description = "A key that clients have already, with its secret; one is made up otherwise.",
        HelpName = "KEY",
    };

    public static readonly Option<string> SecretKey = GivenSecret.CreateOption(
        "--secret-key", "SECRET", $"The secret of --access-key: {GivenSecret.Forms}.");

    /// <summary>The length below which the server logs a warning too.</summary>
    private const int SecretLengthAdvised = 16;

    /// <summary>The given secret; null for none.</summary>
    /// <exception cref="UsageException">The option's source holds no secret.</exception>
    public static async Task<string?> ReadSecretAsync(ParseResult parsed, ControlStreams io)
    {
        string? secret = GivenSecret.Read(parsed.GetValue(SecretKey), Console.In);
        if (secret is { Length: < SecretLengthAdvised })
        {
            await io.Error.WriteLineAsync(
                $"ambryctl: warning: a secret of fewer than {SecretLengthAdvised} characters can be guessed from one "
                + "presigned URL.");
        }

        return secret;
    }

    public static string Describe(string accessKey, string secretKey) =>
        $"access key  {accessKey}\nsecret key  {secretKey}";
}
