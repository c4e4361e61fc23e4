namespace Ambry.Gateway.Encryption;

/// <summary>The names of master keys. A name serves as both the id and the alias of AWS KMS. Pure.</summary>
public static class KeyNames
{
    public const string Rule = "1 to 64 letters, digits, '-' and '_'";

    public static bool IsValid(string name) =>
        name.Length is > 0 and <= 64 && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');

    /// <summary>The name in an id, an alias or the ARN of either; null if no key can have it.</summary>
    /// <param name="keyId">Null for the default key.</param>
    public static string? Parse(string? keyId)
    {
        string name = keyId ?? IKeyService.DefaultKey;
        if (name.StartsWith("arn:aws:kms:", StringComparison.Ordinal))
        {
            name = name[(name.LastIndexOf(':') + 1)..];
        }

        if (name.Split('/', 2) is ["key" or "alias", var rest])
        {
            name = rest;
        }

        return name == IKeyService.DefaultKey || IsValid(name) ? name : null;
    }
}
