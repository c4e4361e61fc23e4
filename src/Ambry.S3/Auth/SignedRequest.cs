using Ambry.S3.Requests;

namespace Ambry.S3.Auth;

/// <summary>The fields of a signature, parsed from the header or the URL and not yet verified.</summary>
/// <param name="SignedHeaderList">Semicolon-separated names, as sent.</param>
/// <param name="Time">The request time.</param>
/// <param name="Timestamp">The request time as in the string to sign.</param>
/// <param name="PayloadHash">The last line of the canonical request.</param>
internal sealed record SignedRequest(
    CredentialScope Scope,
    string SignedHeaderList,
    string Signature,
    DateTimeOffset Time,
    string Timestamp,
    string PayloadHash,
    bool IsPresigned)
{
    /// <summary>One header per item of 2 KB of metadata, plus a margin. Bounds the cost of a hostile list.</summary>
    private const int SignedHeadersMax = 1_100;

    // Up to this count a linear search is faster than building a set, and cheap for any list.
    private const int WalkedNamesMax = 16;

    private HashSet<string>? _names;

    /// <summary>Whether the query's parameters were signed in the order sent, instead of sorted.</summary>
    public bool KeepsQueryOrder { get; init; }

    /// <summary>In the order sent.</summary>
    public string[] SignedHeaders { get; } = SignedHeaderList.Split(';');

    /// <summary>The signed header names as a case-insensitive set.</summary>
    public IReadOnlySet<string> Names => _names ??= new HashSet<string>(
        SignedHeaders, StringComparer.OrdinalIgnoreCase);

    public string? SessionToken { get; init; }

    /// <summary>
    /// Whether the list holds only valid, distinct names. Repeated names would allow an arbitrarily long canonical
    /// request, and a line break or colon would make the list ambiguous.
    /// </summary>
    public bool HasWellFormedHeaderList =>
        SignedHeaders.Length <= SignedHeadersMax
        && Array.TrueForAll(SignedHeaders, name => HeaderNames.IsToken(name))
        && HasNoneTwice();

    /// <summary>Whether the signature covers a header; case-insensitive.</summary>
    public bool Covers(string name) => SignedHeaders.Length > WalkedNamesMax
        ? Names.Contains(name)
        : IndexOf(name, SignedHeaders.Length) >= 0;

    private bool HasNoneTwice()
    {
        if (SignedHeaders.Length > WalkedNamesMax)
        {
            return Names.Count == SignedHeaders.Length;
        }

        for (var i = 1; i < SignedHeaders.Length; i++)
        {
            if (IndexOf(SignedHeaders[i], i) >= 0)
            {
                return false;
            }
        }

        return true;
    }

    private int IndexOf(string name, int count)
    {
        for (var i = 0; i < count; i++)
        {
            if (string.Equals(SignedHeaders[i], name, StringComparison.OrdinalIgnoreCase))
            {
                return i;
            }
        }

        return -1;
    }
}
