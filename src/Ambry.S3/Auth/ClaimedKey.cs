using Ambry.S3.Errors;
using Ambry.S3.Forms;
using Ambry.S3.Requests;

namespace Ambry.S3.Auth;

/// <summary>
/// Extracts the unverified access key of a request, for logs only. The result is short and may contain any character.
/// Stateless.
/// </summary>
public static class ClaimedKey
{
    /// <summary>The placeholder for credentials that name no key.</summary>
    public const string Unreadable = "-";

    private const int LengthMax = 128;
    private const int SecretLengthMin = 8;
    private const int GeneratedLength = 20;
    private const string CredentialField = "Credential=";

    /// <summary>Null when the request carries no credentials.</summary>
    public static string? Of(S3Request request)
    {
        ArgumentNullException.ThrowIfNull(request);
        var parameters = new AuthParameters(request);
        return request.Headers["Authorization"] is { } authorization ? OfHeader(authorization)
            : parameters.IsPresigned ? OfScope(parameters["X-Amz-Credential"])
            : parameters.IsOldSigned ? Cut(parameters[OldSignature.AccessKeyName])
            : null;
    }

    /// <summary>Null when the form carries no credentials.</summary>
    public static string? Of(PostForm form)
    {
        ArgumentNullException.ThrowIfNull(form);
        return form["X-Amz-Credential"] is { } scope ? OfScope(scope)
            : form["AWSAccessKeyId"] is { } key ? Cut(key)
            : form["X-Amz-Signature"] is null && form["Signature"] is null ? null
            : Unreadable;
    }

    /// <summary>
    /// Hides a key that may be a secret in the wrong field. It is none if the store knows it, if it has the form of a
    /// generated key, or if it is too short for one.
    /// </summary>
    public static string ToLogText(string key, S3Exception refusal)
    {
        var isKnown = refusal.Error == S3Errors.SignatureDoesNotMatch
            && refusal.Extras.Contains(new("AWSAccessKeyId", key));
        var isGenerated = key is ['A', 'K' or 'S', 'I', 'A', ..] and { Length: <= GeneratedLength }
            && key.All(letter => char.IsAsciiLetterUpper(letter) || char.IsAsciiDigit(letter));
        return isKnown || isGenerated || key.Length < SecretLengthMin ? key : "(hidden, as it may be a secret)";
    }

    /// <summary>The Credential field of a version 4 header; null if it has none.</summary>
    internal static string? CredentialOf(string authorization) =>
        authorization.IndexOf(CredentialField, StringComparison.Ordinal) is >= 0 and var at
            ? authorization[(at + CredentialField.Length)..].Split(',')[0]
            : null;

    private static string OfHeader(string authorization)
    {
        if (CredentialOf(authorization) is { } credential)
        {
            return OfScope(credential);
        }

        // Version 2 format: "AWS key:signature".
        return authorization.StartsWith("AWS ", StringComparison.Ordinal)
            ? Cut(authorization["AWS ".Length..].Split(':')[0])
            : Unreadable;
    }

    private static string OfScope(string? credential) => Cut(
        credential is not null && CredentialScope.TryParse(credential, out var scope, mayLackRegion: true)
            ? scope.AccessKey
            : credential);

    private static string Cut(string? key) =>
        string.IsNullOrEmpty(key) ? Unreadable : key.Length > LengthMax ? key[..LengthMax] : key;
}
