using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;

namespace Ambry.Handles;

/// <summary>
/// The secrets of the handle API: for each configured key one for each purpose, so that nothing signed for one purpose
/// means anything for another. The first key signs, all are taken: a new one is made known everywhere before it signs,
/// and an old one stays until what it signed has ended. Compares in constant time. Thread safe: <c>_sets</c> is swapped
/// whole.
/// </summary>
internal sealed class HandleKeys
{
    public const int SignatureBytes = SHA256.HashSizeInBytes;

    private readonly IReadOnlyList<string> _configured;
    private readonly ISecretSource? _file;
    private IReadOnlyList<string> _ofFile = [];
    private volatile KeySet[] _sets;

    /// <param name="key">Null makes keys that end with this object, and asks nobody for a bearer.</param>
    public HandleKeys(string? key)
        : this(key is null ? [] : [key], null)
    {
    }

    /// <param name="keys">With those of the file none: then as without a key.</param>
    /// <param name="file">More keys, which may change.</param>
    public HandleKeys(IReadOnlyList<string> keys, ISecretSource? file)
    {
        _configured = keys;
        _file = file;
        _ofFile = file?.Current ?? [];
        AsksForBearer = keys.Count > 0 || file is not null;
        _sets = AsksForBearer
            ? Derive()
            : [new KeySet(RandomNumberGenerator.GetBytes(SignatureBytes))];
    }

    public bool AsksForBearer { get; }

    /// <summary>Takes over what the file holds, once in a while; mostly it has nothing to do.</summary>
    public async ValueTask RenewAsync(ILogger logger, CancellationToken token)
    {
        if (_file is not null && await _file.FindAsync(logger, token) is var found && found != _ofFile)
        {
            _ofFile = found;
            _sets = Derive();
        }
    }

    /// <param name="authorization">The whole header; null when there is none.</param>
    public bool IsBearer(string? authorization)
    {
        const string Scheme = "Bearer ";
        if (!AsksForBearer || authorization is null
            || !authorization.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase))
        {
            return false;
        }

        byte[] shown = SHA256.HashData(Encoding.UTF8.GetBytes(authorization[Scheme.Length..].Trim(' ')));
        return IsAny(set => set.BearerHash, shown);
    }

    /// <summary>Signs a URL: what it allows, on what, with every field that is fixed in it.</summary>
    /// <param name="fields">In any order; each name once.</param>
    public byte[] SignUrl(string method, string path, IEnumerable<KeyValuePair<string, string>> fields) =>
        HMACSHA256.HashData(_sets[0].UrlKey, TextOf(method, path, fields));

    /// <summary>Whether one of the keys signed that URL so.</summary>
    public bool IsSignatureOfUrl(
        ReadOnlySpan<byte> shown, string method, string path, IEnumerable<KeyValuePair<string, string>> fields)
    {
        byte[] text = TextOf(method, path, fields);
        return IsAny(set => HMACSHA256.HashData(set.UrlKey, text), shown);
    }

    public byte[] SignChunk(ReadOnlySpan<byte> chunk) => HMACSHA256.HashData(_sets[0].ChunkKey, chunk);

    /// <summary>Whether one of the keys signed that chunk so.</summary>
    public bool IsSignatureOfChunk(ReadOnlySpan<byte> shown, ReadOnlySpan<byte> chunk)
    {
        bool isOne = false;
        foreach (KeySet set in _sets)
        {
            isOne |= CryptographicOperations.FixedTimeEquals(shown, HMACSHA256.HashData(set.ChunkKey, chunk));
        }

        return isOne;
    }

    /// <summary>Compares with all, so that the time does not tell which one it was.</summary>
    private bool IsAny(Func<KeySet, byte[]> expected, ReadOnlySpan<byte> shown)
    {
        bool isOne = false;
        foreach (KeySet set in _sets)
        {
            isOne |= CryptographicOperations.FixedTimeEquals(shown, expected(set));
        }

        return isOne;
    }

    private KeySet[] Derive() =>
        [.. _configured.Concat(_ofFile).Distinct(StringComparer.Ordinal).Select(key =>
            new KeySet(Encoding.UTF8.GetBytes(key)))];

    private static byte[] TextOf(string method, string path, IEnumerable<KeyValuePair<string, string>> fields)
    {
        var text = new ArrayBufferWriter<byte>(512);
        Append(text, method);
        Append(text, path);
        foreach (var field in fields.OrderBy(f => f.Key, StringComparer.Ordinal))
        {
            Append(text, field.Key);
            Append(text, field.Value);
        }

        return text.WrittenSpan.ToArray();
    }

    /// <summary>With its length in front, so that no two lists of texts are signed alike.</summary>
    private static void Append(ArrayBufferWriter<byte> output, string text)
    {
        int length = Encoding.UTF8.GetByteCount(text);
        Span<byte> target = output.GetSpan(length + 4);
        BinaryPrimitives.WriteInt32LittleEndian(target, length);
        Encoding.UTF8.GetBytes(text, target[4..]);
        output.Advance(length + 4);
    }

    /// <summary>What comes of one configured key. Immutable.</summary>
    private sealed class KeySet
    {
        /// <param name="secret">Forgotten at once.</param>
        public KeySet(byte[] secret)
        {
            BearerHash = SHA256.HashData(secret);
            UrlKey = HMACSHA256.HashData(secret, "ambry handle signed url 1"u8);
            ChunkKey = HMACSHA256.HashData(secret, "ambry handle signed chunk 1"u8);
            CryptographicOperations.ZeroMemory(secret);
        }

        public byte[] BearerHash { get; }

        public byte[] UrlKey { get; }

        public byte[] ChunkKey { get; }
    }
}
