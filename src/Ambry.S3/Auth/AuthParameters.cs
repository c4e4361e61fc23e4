using System.Text;
using Ambry.S3.Requests;

namespace Ambry.S3.Auth;

/// <summary>
/// The decoded signature parameters of a URL. Names are case-insensitive; a repeated name is an error.
/// </summary>
internal sealed class AuthParameters
{
    /// <summary>The parameters of every presigned URL. They need no dictionary.</summary>
    private static readonly string[] UsualNames =
    [
        "X-Amz-Algorithm", "X-Amz-Credential", "X-Amz-Date", "X-Amz-Expires", "X-Amz-SignedHeaders", "X-Amz-Signature",
    ];

    // Both are null for a request signed in a header.
    private string?[]? _usual;
    private Dictionary<string, string>? _others;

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

    public string? this[string name] =>
        IndexOfUsual(name) is >= 0 and var index ? _usual?[index] : _others?.GetValueOrDefault(name);

    private static int IndexOfUsual(ReadOnlySpan<char> name)
    {
        for (var index = 0; index < UsualNames.Length; index++)
        {
            if (name.Length == UsualNames[index].Length
                && (name.SequenceEqual(UsualNames[index]) || Ascii.EqualsIgnoreCase(name, UsualNames[index])))
            {
                return index;
            }
        }

        return -1;
    }

    private bool Has(string name) => this[name] is not null;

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

        var raw = equals < 0 ? [] : piece[(equals + 1)..];
        if (!TryAdd(name, raw.Contains('%') ? Uri.UnescapeDataString(raw) : raw.ToString()))
        {
            RepeatedName ??= name.ToString();
        }
    }

    private bool TryAdd(ReadOnlySpan<char> name, string value)
    {
        if (IndexOfUsual(name) is not (>= 0 and var index))
        {
            return (_others ??= new(StringComparer.OrdinalIgnoreCase)).TryAdd(name.ToString(), value);
        }

        _usual ??= new string?[UsualNames.Length];
        var isNew = _usual[index] is null;
        _usual[index] ??= value;
        return isNew;
    }
}
