using System.CommandLine;
using System.Text.Json;
using Ambry.Control.Access;

namespace Ambry.Control.Credentials;

/// <summary>Options and types shared by the access key and user verbs.</summary>
internal static class KeyOptions
{
    public static readonly JsonSerializerOptions Web = new(JsonSerializerDefaults.Web);

    public static readonly Option<bool> Json = new("--json")
    {
        Description = "As one JSON object.",
    };

    public static readonly Option<string> AccessKey = new("--access-key")
    {
        Description = "A key that clients have already, with its secret; one is made up otherwise.",
        HelpName = "KEY",
    };

    public static readonly Option<string> SecretKey = new("--secret-key")
    {
        Description = $"The secret of --access-key: {GivenSecret.Forms}.",
        HelpName = "SECRET",
    };

    /// <summary>The given secret; null for none.</summary>
    /// <exception cref="UsageException">The option's source holds no secret.</exception>
    public static async Task<string?> ReadSecretAsync(ParseResult parsed, ControlStreams io)
    {
        string? given = parsed.GetValue(SecretKey);
        string? secret = GivenSecret.Read(given, Console.In);
        if (secret is ['@', ..] && secret == given)
        {
            // The file name may be misspelt, in which case the key should not be used.
            await io.Error.WriteLineAsync(
                $"ambryctl: there is no file {secret[1..]}, so what begins with the @ is the secret itself.");
        }

        return secret;
    }

    /// <summary>Null for an unexpected response, most likely an HTML page.</summary>
    public static T? Parse<T>(byte[] json)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize<T>(json, Web);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>A key that was just made.</summary>
internal sealed record NewKey(string? AccessKey, string? SecretKey)
{
    public string Text => $"access key  {AccessKey}\nsecret key  {SecretKey}";
}
