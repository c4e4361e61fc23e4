using Ambry.S3.Forms;

namespace Ambry.S3.Auth;

/// <summary>Browser form uploads. The signature covers the Base64 policy as received.</summary>
public sealed partial class SignatureVerifier
{
    private const string PolicyField = "Policy";
    private const string CredentialField = "X-Amz-Credential";

    // In the order in which missing fields are reported.
    private static readonly string[] FormFields =
        ["X-Amz-Algorithm", CredentialField, "X-Amz-Date", "X-Amz-Signature"];

    private static readonly string[] OldFormFields = ["AWSAccessKeyId", "Signature"];

    /// <summary>Verifies the version 4 or 2 signature of a form's policy. Does not evaluate the policy.</summary>
    /// <returns>Anonymous when the form has neither a policy nor any signature field.</returns>
    /// <exception cref="Errors.S3Exception">The signature is absent, incomplete or wrong.</exception>
    public async ValueTask<S3Authentication> AuthenticateFormAsync(PostForm form, CancellationToken token)
    {
        ArgumentNullException.ThrowIfNull(form);
        var session = form[SessionToken];
        var credential = HasAny(form, FormFields) ? await VerifyFormAsync(form, session, token)
            : HasAny(form, OldFormFields) ? await VerifyOldFormAsync(form, session, token)
            : form[PolicyField] is null && session is null ? null
            : throw AuthErrors.Anonymous();
        if (credential is not null)
        {
            CheckSession(session, credential);
        }

        return new S3Authentication(credential, PayloadKind.Unsigned, "UNSIGNED-PAYLOAD", isPresigned: false);
    }

    private async ValueTask<S3Credential> VerifyFormAsync(
        PostForm form, string? session, CancellationToken token)
    {
        string[] values = [.. FormFields.Append(PolicyField).Select(name => Required(form, name))];
        var (algorithm, text, date, provided, policy) = (values[0], values[1], values[2], values[3], values[4]);
        if (algorithm != AuthorizationHeader.Algorithm)
        {
            throw FormErrors.BadField(
                FormFields[0], algorithm, "X-Amz-Algorithm only supports \"AWS4-HMAC-SHA256\"");
        }

        if (!AmzDate.TryParseBasic(date, out _))
        {
            throw FormErrors.BadField("X-Amz-Date", date, "X-Amz-Date must be formated via ISO8601 Long format");
        }

        var scope = ReadFormScope(text);
        var credential = await FindAsync(scope.AccessKey, session, token);
        return SigningKeys.AreEqual(SigningKeys.Sign(_keys.Get(credential, scope), policy), provided)
            ? credential
            : throw AuthErrors.SignatureMismatch(scope.AccessKey, provided, policy);
    }

    private CredentialScope ReadFormScope(string text)
    {
        if (!CredentialScope.TryParse(text, out var scope, _options.IsLenient))
        {
            throw FormErrors.BadField(
                CredentialField, text, $"the Credential is mal-formed; {AuthErrors.CredentialForm}");
        }

        // The policy sets the form's expiry; the scope date only selects the signing key.
        return FindFault(scope, timestamp: scope.Date) is { } fault
            ? throw FormErrors.BadField(CredentialField, text, fault.Text, fault.Extras)
            : scope;
    }

    private async ValueTask<S3Credential> VerifyOldFormAsync(
        PostForm form, string? session, CancellationToken token)
    {
        CheckTakesOldSignatures();
        var accessKey = Required(form, OldFormFields[0]);
        var provided = Required(form, OldFormFields[1]);
        var policy = Required(form, PolicyField);
        var credential = await FindAsync(accessKey, session, token);
        return SigningKeys.AreEqual(OldSignature.Sign(credential, policy), provided)
            ? credential
            : throw AuthErrors.SignatureMismatch(accessKey, provided, policy);
    }

    private static bool HasAny(PostForm form, string[] names) => Array.Exists(names, name => form[name] is not null);

    private static string Required(PostForm form, string name) => form[name] ?? throw FormErrors.MissingField(name);
}
