using System.Buffers;
using System.Collections.Frozen;
using System.Security.Cryptography;
using System.Text.Json;
using Ambry.Disks;

namespace Ambry.Configuration;

/// <summary>
/// The root account's key pair: from the environment, else from the data folder, else generated and stored there,
/// readable only by the owner. Former pairs may be listed too and stay valid, so that clients can migrate one at a
/// time.
/// </summary>
internal sealed record RootCredentials(string AccessKey, string SecretKey, bool FromEnvironment)
{
    public const string AccessKeyVariable = "AMBRY_ACCESS_KEY";
    public const string SecretKeyVariable = "AMBRY_SECRET_KEY";
    public const string FormerAccessKeyVariable = "AMBRY_FORMER_ACCESS_KEY";
    public const string FormerSecretKeyVariable = "AMBRY_FORMER_SECRET_KEY";
    public const string FileName = "credentials.json";

    public const int AccessKeyLengthMin = 3;

    /// <summary>The minimum of earlier versions; a stored key needs more.</summary>
    public const int SecretKeyLengthMin = 8;

    private const int MaxFileBytes = 64 * 1024;
    private const string AccessAlphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private const string SecretAlphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    /// <summary>Former secrets that are still accepted, by access key.</summary>
    public IReadOnlyDictionary<string, string> Former { get; init; } = FrozenDictionary<string, string>.Empty;

    /// <summary>Whether this start generated the pair, so that it has not been shown yet.</summary>
    public bool IsNew { get; init; }

    /// <summary>Whether a text search would miss the secret in the file: UTF-16, escapes, a second match.</summary>
    public bool NeedsJsonParser { get; init; }

    public override string ToString() => $"RootCredentials {{ AccessKey = {AccessKey} }}";

    /// <exception cref="StartupException">Half a pair, a pair too short to be safe, or an unreadable file.</exception>
    public static async Task<RootCredentials> LoadAsync(
        ISecretFolder disk, Func<string, string?> environment, CancellationToken token)
    {
        if (TryPair(environment, AccessKeyVariable, SecretKeyVariable) is { } given)
        {
            var root = new RootCredentials(given.Access, given.Secret, FromEnvironment: true);
            return TryPair(environment, FormerAccessKeyVariable, FormerSecretKeyVariable) is { } former
                ? root with { Former = new Dictionary<string, string> { [former.Access] = former.Secret } }
                : root;
        }

        if (await ReadFileAsync(disk, token) is { } kept)
        {
            return Parse(disk.Name, kept);
        }

        var made = new RootCredentials(
            "AMBRY" + RandomNumberGenerator.GetString(AccessAlphabet, 15),
            RandomNumberGenerator.GetString(SecretAlphabet, 40),
            FromEnvironment: false);
        var output = new ArrayBufferWriter<byte>();
        await using (var json = new Utf8JsonWriter(output, new JsonWriterOptions { Indented = true }))
        {
            json.WriteStartObject();
            json.WriteString("accessKey", made.AccessKey);
            json.WriteString("secretKey", made.SecretKey);
            json.WriteEndObject();
        }

        await disk.WriteSecretAsync(FileName, output.WrittenMemory, token);
        return made with { IsNew = true };
    }

    /// <summary>The file's bytes; null when there is none.</summary>
    public static async ValueTask<byte[]?> ReadFileAsync(ISecretFolder disk, CancellationToken token)
    {
        try
        {
            return await disk.TryReadSecretAsync(FileName, MaxFileBytes, token);
        }
        catch (InvalidDataException large)
        {
            throw Refuse(disk.Name, large);
        }
    }

    /// <exception cref="StartupException">The bytes do not hold valid key pairs.</exception>
    public static RootCredentials Parse(string folder, byte[] bytes)
    {
        try
        {
            return RootCredentialsReader.Read(bytes);
        }
        catch (FormatException fault)
        {
            throw Refuse(folder, fault);
        }
    }

    private static (string Access, string Secret)? TryPair(
        Func<string, string?> environment, string accessVariable, string secretVariable)
    {
        // `echo`, pasting and files saved on Windows leave white space around a key.
        string? access = environment(accessVariable)?.Trim();
        string? secret = environment(secretVariable)?.Trim();
        if (string.IsNullOrEmpty(access) && string.IsNullOrEmpty(secret))
        {
            return null;
        }

        if (string.IsNullOrEmpty(access) || string.IsNullOrEmpty(secret))
        {
            throw new StartupException($"set both {accessVariable} and {secretVariable}, or neither.");
        }

        return IsSafe(access, secret)
            ? (access, secret)
            : throw new StartupException(
                $"{accessVariable} needs at least {AccessKeyLengthMin} characters and {secretVariable} at least "
                + $"{SecretKeyLengthMin}.");
    }

    // Anybody can sign with an empty secret.
    private static bool IsSafe(string? access, string? secret) =>
        access is { Length: >= AccessKeyLengthMin } && secret is { Length: >= SecretKeyLengthMin };

    private static StartupException Refuse(string folder, Exception fault) => new(
        $"{folder}/{FileName} cannot be used: {fault.Message}. Correct it, or set {AccessKeyVariable} and "
        + $"{SecretKeyVariable}.",
        fault);
}
