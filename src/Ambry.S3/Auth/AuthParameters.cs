using Ambry.S3.Requests;

namespace Ambry.S3.Auth;

/// <summary>
/// The decoded signature parameters of a URL. Names are case-insensitive; a repeated name is an error.
/// </summary>
internal sealed class AuthParameters
{
    // The version 4 parameters plus a session token.
    private const int UsualParameters = 7;

    // Null for a request signed in a header.
    private Dictionary<string, string>? _values;

    public AuthParameters(S3Request request)
    {
        var target = request.Target.AsSpan();
        var question = target.IndexOf('?');
        if (question < 0)
        {
            return;
        }

        var query = target[(question + 1)..];
        foreach (var range in query.Split('&'))
        {
            Read(query[range]);
        }
    }

    public bool IsPresigned => Has("X-Amz-Algorithm") || Has("X-Amz-Credential") || Has("X-Amz-Signature");

    /// <summary>Whether the URL is signed with Signature Version 2.</summary>
    public bool IsOldSigned => Has(OldSignature.AccessKeyName) && Has(OldSignature.SignatureName);

    public string? RepeatedName { get; private set; }

    /// <summary>Detects the signature kind of an already parsed query.</summary>
    public static (bool IsPresigned, bool IsOldSigned) KindOf(S3Query query)
    {
        var (isPresigned, hasAccessKey, hasSignature) = (false, false, false);
        foreach (var parameter in query.AsSpan())
        {
            var name = parameter.RawName;
            isPresigned |= name.Equals("X-Amz-Algorithm", StringComparison.OrdinalIgnoreCase)
                || name.Equals("X-Amz-Credential", StringComparison.OrdinalIgnoreCase)
                || name.Equals("X-Amz-Signature", StringComparison.OrdinalIgnoreCase);
            hasAccessKey |= name == OldSignature.AccessKeyName;
            hasSignature |= name == OldSignature.SignatureName;
        }

        return (isPresigned, hasAccessKey && hasSignature);
    }

    public string? this[string name] => _values?.GetValueOrDefault(name);

    private bool Has(string name) => _values?.ContainsKey(name) ?? false;

    private void Read(ReadOnlySpan<char> piece)
    {
        var equals = piece.IndexOf('=');
        var name = equals < 0 ? piece : piece[..equals];
        var isOld = name is OldSignature.AccessKeyName or OldSignature.SignatureName
            or OldSignature.ExpiresName;
        if (!isOld && !name.StartsWith("X-Amz-", StringComparison.OrdinalIgnoreCase))
        {
            return;
        }

        var value = equals < 0 ? "" : Uri.UnescapeDataString(piece[(equals + 1)..]);
        _values ??= new Dictionary<string, string>(UsualParameters, StringComparer.OrdinalIgnoreCase);
        if (!_values.TryAdd(name.ToString(), value))
        {
            RepeatedName ??= name.ToString();
        }
    }
}
