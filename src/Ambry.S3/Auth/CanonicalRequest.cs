using System.Security.Cryptography;
using Ambry.S3.Requests;

namespace Ambry.S3.Auth;

/// <summary>The canonical request, as UTF-8 in pooled memory. Immutable until disposed.</summary>
internal sealed class CanonicalRequest : IDisposable
{
    /// <summary>Setting up a new hash takes OpenSSL longer than hashing a request.</summary>
    [ThreadStatic]
    private static IncrementalHash? _threadHash;

    // Fits most requests; grows for long queries.
    private readonly PooledText _text = new(1_024);

    private readonly FoldedSpaces _folded;

    public CanonicalRequest(S3Request request, SignedRequest signed, FoldedSpaces folded = default)
    {
        _folded = folded;
        var target = request.PathAndQuery.AsSpan();
        var question = target.IndexOf('?');
        Write(request.Method);
        Write("\n");
        CanonicalUri.WritePath(_text, question < 0 ? target : target[..question]);
        Write("\n");
        CanonicalUri.WriteQuery(_text, question < 0 ? [] : target[(question + 1)..], signed.KeepsQueryOrder);
        Write("\n");
        foreach (var name in signed.SignedHeaders)
        {
            WriteHeader(request, name);
        }

        Write("\n");
        Write(signed.SignedHeaderList);
        Write("\n");
        Write(signed.PayloadHash);
    }

    /// <summary>Writes the text's SHA-256 in hex digits.</summary>
    public void WriteHash(PooledText output)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];

        // The state is taken out meanwhile, so that an exception cannot leave half a text in it.
        var state = _threadHash ?? IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        _threadHash = null;
        state.AppendData(_text.Written);
        state.GetHashAndReset(hash);
        _threadHash = state;
        Convert.TryToHexStringLower(hash, output.GetSpan(2 * hash.Length), out var length);
        output.Advance(length);
    }

    public override string ToString() => _text.ToString();

    public void Dispose() => _text.Dispose();

    // A signed header that is missing counts as empty: proxies drop empty headers and a zero Content-Length.
    private void WriteHeader(S3Request request, string name)
    {
        Write(name.ToLowerInvariant());
        Write(":");
        if (string.Equals(name, "host", StringComparison.OrdinalIgnoreCase))
        {
            WriteCollapsed(request.Host);
        }
        else
        {
            var isFirst = true;
            foreach (var field in request.Headers.AsSpan())
            {
                if (string.Equals(field.Key, name, StringComparison.OrdinalIgnoreCase))
                {
                    Write(isFirst ? "" : ",");
                    WriteCollapsed(field.Value);
                    isFirst = false;
                }
            }

            Write(isFirst && IsLengthOfNothing(request, name) ? "0" : "");
        }

        Write("\n");
    }

    // Only for methods without a body: with other methods, body bytes may still arrive.
    private static bool IsLengthOfNothing(S3Request request, string header) =>
        request.Method is "GET" or "HEAD" or "DELETE"
        && string.Equals(header, "content-length", StringComparison.OrdinalIgnoreCase);

    // Trims the value and collapses each run of white space to one space.
    private void WriteCollapsed(ReadOnlySpan<char> value)
    {
        if (_folded == FoldedSpaces.All)
        {
            value = string.Join(' ', value.ToString().Split(default(char[]), StringSplitOptions.RemoveEmptyEntries));
        }

        value = value.Trim(" \t");
        var hasTabs = _folded == FoldedSpaces.BlanksAndTabs && value.Contains('\t');
        while (true)
        {
            var run = hasTabs ? value.IndexOfAny(' ', '\t') : value.IndexOf("  ");
            if (run < 0)
            {
                Write(value);
                return;
            }

            Write(value[..run]);
            Write(" ");
            value = value[run..].TrimStart(hasTabs ? " \t" : " ");
        }
    }

    private void Write(ReadOnlySpan<char> text) => _text.Write(text);
}
