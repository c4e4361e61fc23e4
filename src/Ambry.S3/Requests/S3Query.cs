using System.Diagnostics.CodeAnalysis;

namespace Ambry.S3.Requests;

/// <summary>One parameter of a query, raw for the signature and decoded for its meaning.</summary>
/// <param name="RawName">As on the wire.</param>
/// <param name="RawValue">As on the wire; empty when there is none.</param>
/// <param name="Name">Decoded once.</param>
/// <param name="Value">Decoded once; empty when there is none.</param>
public readonly record struct S3QueryParameter(string RawName, string RawValue, string Name, string Value)
{
    /// <summary>The raw name's place among <see cref="PresignedNames"/>; -1 for another name.</summary>
    internal int PresignedIndex { get; } = PresignedNames.IndexOf(RawName);
}

/// <summary>
/// The parameters of a request target, in order. Names are case-sensitive, as at AWS. A '+' means a space here, unlike
/// in a path. Immutable.
/// </summary>
public sealed class S3Query
{
    /// <summary>More than any operation needs; bounds the cost of a hostile target.</summary>
    public const int ParametersMax = 256;

    public static readonly S3Query Empty = new([]);

    private readonly S3QueryParameter[] _parameters;

    private S3Query(S3QueryParameter[] parameters)
    {
        _parameters = parameters;
    }

    public IReadOnlyList<S3QueryParameter> Parameters => _parameters;

    /// <summary>The parameters, for iteration without allocating.</summary>
    public ReadOnlySpan<S3QueryParameter> AsSpan() => _parameters;

    /// <summary>The first value of a parameter; empty when it has no value, null when it is absent.</summary>
    public string? this[string name]
    {
        get
        {
            foreach (var parameter in _parameters)
            {
                if (string.Equals(parameter.Name, name, StringComparison.Ordinal))
                {
                    return parameter.Value;
                }
            }

            return null;
        }
    }

    /// <summary>Parses the text after the question mark.</summary>
    /// <exception cref="Errors.S3Exception">InvalidURI when it is malformed or has too many parameters.</exception>
    public static S3Query Parse(ReadOnlySpan<char> raw)
    {
        if (raw.IsEmpty)
        {
            return Empty;
        }

        var pieces = raw.Count('&') + 1;
        if (pieces > ParametersMax)
        {
            throw new Errors.S3Exception(Errors.S3Errors.InvalidURI);
        }

        var parameters = new S3QueryParameter[pieces];
        var count = 0;
        foreach (var range in raw.Split('&'))
        {
            var piece = raw[range];
            if (!piece.IsEmpty)
            {
                parameters[count++] = ParseParameter(piece);
            }
        }

        return new S3Query(count == pieces ? parameters : parameters[..count]);
    }

    /// <summary>Whether a parameter is present, with or without a value.</summary>
    public bool Has(string name) => this[name] is not null;

    public bool TryGet(string name, [NotNullWhen(true)] out string? value)
    {
        value = this[name];
        return value is not null;
    }

    private static S3QueryParameter ParseParameter(ReadOnlySpan<char> piece)
    {
        var equals = piece.IndexOf('=');
        var name = equals < 0 ? piece : piece[..equals];
        var known = PresignedNames.Find(name);
        var rawName = known ?? name.ToString();
        var rawValue = equals < 0 ? "" : piece[(equals + 1)..].ToString();
        return new S3QueryParameter(
            rawName,
            rawValue,
            known ?? PercentEncoding.Decode(rawName, plusIsSpace: true),
            PercentEncoding.Decode(rawValue, plusIsSpace: true));
    }
}
