using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;

namespace Ambry.Handles;

/// <summary>
/// The secrets of the handle API. Each configured key yields one derived key per purpose, so a signature is valid for
/// its own purpose only. The first key signs and all keys verify: distribute a new key before it signs, and keep an old
/// one until its signatures expire. Compares in constant time. Thread safe: <c>_sets</c> is replaced atomically.
/// </summary>
internal sealed class HandleKeys
{
    public const int SignatureBytes = SHA256.HashSizeInBytes;

    private readonly IReadOnlyList<string> _configured;
    private readonly ISecretSource? _file;
    private IReadOnlyList<string> _ofFile = [];
    private volatile KeySet[] _sets;

    /// <param name="key">Null generates ephemeral keys and requires no bearer token.</param>
    public HandleKeys(string? key)
        : this(key is null ? [] : [key], null)
    {
    }

    /// <param name="keys">If both this list and the file are empty, behaves as without a key.</param>
    /// <param name="file">Additional keys, which may change.</param>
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

    /// <summary>Reloads the keys from the file when due; usually a no-op.</summary>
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

    /// <summary>Signs a URL's method, path and fixed fields.</summary>
    /// <param name="fields">In any order; each name once.</param>
    public byte[] SignUrl(string method, string path, IEnumerable<KeyValuePair<string, string>> fields) =>
        HMACSHA256.HashData(_sets[0].UrlKey, TextOf(method, path, fields));

    /// <summary>Whether the URL signature is valid under any key.</summary>
    public bool IsSignatureOfUrl(
        ReadOnlySpan<byte> shown, string method, string path, IEnumerable<KeyValuePair<string, string>> fields)
    {
        byte[] text = TextOf(method, path, fields);
        return IsAny(set => HMACSHA256.HashData(set.UrlKey, text), shown);
    }

    public byte[] SignChunk(ReadOnlySpan<byte> chunk) => HMACSHA256.HashData(_sets[0].ChunkKey, chunk);

    /// <summary>Whether the chunk signature is valid under any key.</summary>
    public bool IsSignatureOfChunk(ReadOnlySpan<byte> shown, ReadOnlySpan<byte> chunk)
    {
        bool isOne = false;
        foreach (KeySet set in _sets)
        {
            isOne |= CryptographicOperations.FixedTimeEquals(shown, HMACSHA256.HashData(set.ChunkKey, chunk));
        }

        return isOne;
    }

    /// <summary>Compares with every key, so that timing does not reveal which one matched.</summary>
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

    /// <summary>Length-prefixed, so that different string lists never produce the same signed bytes.</summary>
    private static void Append(ArrayBufferWriter<byte> output, string text)
    {
        int length = Encoding.UTF8.GetByteCount(text);
        Span<byte> target = output.GetSpan(length + 4);
        BinaryPrimitives.WriteInt32LittleEndian(target, length);
        Encoding.UTF8.GetBytes(text, target[4..]);
        output.Advance(length + 4);
    }

    /// <summary>The keys derived from one configured key. Immutable.</summary>
    private sealed class KeySet
    {
        /// <param name="secret">Zeroed by the constructor.</param>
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
