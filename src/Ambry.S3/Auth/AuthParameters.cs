using Ambry.S3.Requests;

namespace Ambry.S3.Auth;

/// <summary>
/// The decoded signature parameters of a URL. Names are case-insensitive; a repeated name is an error.
/// </summary>
internal sealed class AuthParameters
{
    // Both are null for a request signed in a header. The first has the values of the PresignedNames.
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

    /// <summary>Takes the same parameters from the request's parsed query.</summary>
    public AuthParameters(S3Query query)
    {
        foreach (var parameter in query.AsSpan())
        {
            if (parameter.PresignedIndex >= 0 || IsOfSignature(parameter.RawName))
            {
                // The query's own decoding turns a plus into a space.
                var value = parameter.RawValue.Contains('+', StringComparison.Ordinal)
                    ? Uri.UnescapeDataString(parameter.RawValue)
                    : parameter.Value;
                Add(parameter.RawName, parameter.PresignedIndex, value);
            }
        }
    }

    public bool IsPresigned =>
        (this[PresignedNames.Algorithm] ?? this[PresignedNames.Credential] ?? this[PresignedNames.Signature]) != null;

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
            isPresigned |= parameter.PresignedIndex
                is PresignedNames.Algorithm or PresignedNames.Credential or PresignedNames.Signature;
            hasAccessKey |= name == OldSignature.AccessKeyName;
            hasSignature |= name == OldSignature.SignatureName;
        }

        return (isPresigned, hasAccessKey && hasSignature);
    }

    public string? this[string name] =>
        PresignedNames.IndexOf(name) is >= 0 and var index ? this[index] : _others?.GetValueOrDefault(name);

    /// <param name="index">One of the <see cref="PresignedNames"/>.</param>
    public string? this[int index] => _usual?[index];

    private static bool IsOfSignature(ReadOnlySpan<char> name) =>
        name is OldSignature.AccessKeyName or OldSignature.SignatureName or OldSignature.ExpiresName
        || name.StartsWith("X-Amz-", StringComparison.OrdinalIgnoreCase);

    private bool Has(string name) => this[name] is not null;

    private void Read(ReadOnlySpan<char> piece)
    {
        var equals = piece.IndexOf('=');
        var name = equals < 0 ? piece : piece[..equals];
        if (IsOfSignature(name))
        {
            Add(name, PresignedNames.IndexOf(name), Uri.UnescapeDataString(equals < 0 ? [] : piece[(equals + 1)..]));
        }
    }

    private void Add(ReadOnlySpan<char> name, int presignedIndex, string value)
    {
        if (presignedIndex >= 0 && (_usual ??= new string?[PresignedNames.Count])[presignedIndex] is null)
        {
            _usual[presignedIndex] = value;
        }
        else if (presignedIndex >= 0
            || !(_others ??= new(StringComparer.OrdinalIgnoreCase)).TryAdd(name.ToString(), value))
        {
            RepeatedName ??= name.ToString();
        }
    }
}
