namespace Ambry.Identity.Accounts;

/// <summary>A request to create an access key. Immutable; the secret is never printed.</summary>
/// <param name="AccessKey">Null, together with the secret, to generate a random pair.</param>
internal sealed record NewCredential(string? AccessKey, string? SecretKey)
{
    /// <summary>
    /// A shorter secret gets a warning: one presigned URL allows offline guessing, and human-chosen secrets are not
    /// random.
    /// </summary>
    public const int SecretKeyLengthAdvised = 16;

    /// <summary>The same minimum as for the root key, and as at MinIO.</summary>
    private const int SecretKeyLengthMin = 8;

    /// <summary>The same minimum as for the root key.</summary>
    private const int AccessKeyLengthMin = 3;

    private const int KeyLengthMax = 128;

    /// <summary>The maximum length of a key's note.</summary>
    private const int NoteLengthMax = 256;

    /// <summary>The id of the user whose key it will be; null for the root owner.</summary>
    public string? UserId { get; init; }

    /// <summary>The unique id of an IAM user in that account; null for a key of the account itself.</summary>
    public string? IamUserId { get; init; }

    /// <summary>Null for an ordinary key.</summary>
    public ServiceAccount? Service { get; init; }

    public string Note { get; init; } = "";

    public bool IsEnabled { get; init; } = true;

    /// <summary>A one-line validation error; null when the request is valid.</summary>
    public string? Fault
    {
        get
        {
            if ((AccessKey is null) != (SecretKey is null))
            {
                return "give both the access key and the secret key, or neither";
            }

            if (AccessKey is not null && !IsKey(AccessKey, AccessKeyLengthMin))
            {
                return $"an access key has {AccessKeyLengthMin} to {KeyLengthMax} letters, digits or any of -_.+=@";
            }

            if (SecretKey is not null && (SecretKey.Length is < SecretKeyLengthMin or > KeyLengthMax
                || SecretKey.Any(c => c is <= ' ' or > '~')))
            {
                return $"a secret key has {SecretKeyLengthMin} to {KeyLengthMax} characters of ASCII without spaces";
            }

            return Note.Length > NoteLengthMax ? $"a note has at most {NoteLengthMax} characters" : null;
        }
    }

    public override string ToString() => $"{nameof(NewCredential)} {AccessKey}";

    /// <summary>Whether a string is a valid access key or user id. Both appear in setting names and paths.</summary>
    internal static bool IsKey(string text, int lengthMin) =>
        text.Length >= lengthMin && text.Length <= KeyLengthMax
        && text.All(c => char.IsAsciiLetterOrDigit(c) || "-_.+=@".Contains(c, StringComparison.Ordinal))
        && text.Any(c => c != '.');
}
