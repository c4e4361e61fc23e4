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
        credential is not null && CredentialScope.TryParse(credential, out var scope) ? scope.AccessKey : credential);

    private static string Cut(string? key) =>
        string.IsNullOrEmpty(key) ? Unreadable : key.Length > LengthMax ? key[..LengthMax] : key;
}
