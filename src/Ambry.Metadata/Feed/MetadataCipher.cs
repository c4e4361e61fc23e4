using System.Buffers.Text;
using System.Security.Cryptography;

namespace Ambry.Metadata.Feed;

/// <summary>
/// Encrypts the metadata in records. A gateway of release 0.3.0 shows that text to every listener, and no command level
/// keeps such a gateway out. Layout: docs/formats.md, "Metadata: change feed". Thread safe.
/// </summary>
internal sealed class MetadataCipher(ISystemSettings settings)
{
    /// <summary>In Base64, this leaves room in a record's text for the host id and the user agent.</summary>
    public const int PlainBytesMax = 11 * 1024;

    private const string SettingName = "feed-key";
    private const int KeyBytes = 32;
    private const int SaltBytes = 16;
    private const int TagBytes = 16;

    /// <summary>Padding hides the length of a short value.</summary>
    private const int BlockBytes = 128;

    /// <summary>Each text has a key of its own.</summary>
    private static readonly byte[] Nonce = new byte[12];

    private readonly Lock _gate = new();
    private volatile byte[]? _key;
    private Task? _first;
    private Task? _latest;

    /// <summary>Returns nothing while the key is unavailable. Writes wait only for the first attempt at it.</summary>
    public async ValueTask<string> EncryptAsync(byte[] json, CancellationToken token)
    {
        await (_key is null ? StartLoadingAsync().WaitAsync(token) : Task.CompletedTask)
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        if (_key is not { } key)
        {
            return "";
        }

        byte[] box = new byte[SaltBytes + TagBytes + ((json.Length + BlockBytes - 1) / BlockBytes * BlockBytes)];
        Span<byte> content = box.AsSpan(SaltBytes + TagBytes);
        content.Fill((byte)' ');
        json.CopyTo(content);
        RandomNumberGenerator.Fill(box.AsSpan(0, SaltBytes));
        using AesGcm cipher = CreateCipher(key, box);
        cipher.Encrypt(Nonce, content, content, box.AsSpan(SaltBytes, TagBytes));
        return Convert.ToBase64String(box);
    }

    /// <summary>Returns null for the text of another key, which a restore can leave behind.</summary>
    /// <exception cref="IOException">The key cannot be read now.</exception>
    public async ValueTask<byte[]?> DecryptAsync(string text, CancellationToken token)
    {
        if (!Base64.IsValid(text, out int length) || length < SaltBytes + TagBytes
            || await FindKeyAsync(token) is not { } key)
        {
            return null;
        }

        var (box, json) = (Convert.FromBase64String(text), new byte[length - SaltBytes - TagBytes]);
        using AesGcm cipher = CreateCipher(key, box);
        try
        {
            cipher.Decrypt(Nonce, box.AsSpan(SaltBytes + TagBytes), box.AsSpan(SaltBytes, TagBytes), json);
            return json;
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }

    private static AesGcm CreateCipher(byte[] key, byte[] box) =>
        new(HMACSHA256.HashData(key, box.AsSpan(0, SaltBytes)), TagBytes);

    private async ValueTask<byte[]?> FindKeyAsync(CancellationToken token) =>
        _key ?? (await settings.FindAsync(SettingName, token) is { } stored ? _key = stored.Value.ToArray() : null);

    private Task StartLoadingAsync()
    {
        lock (_gate)
        {
            _latest = _latest is { IsCompleted: false } ? _latest : LoadAsync(CancellationToken.None);
            return _first ??= _latest;
        }
    }

    private async Task LoadAsync(CancellationToken token)
    {
        await settings.UpdateAsync(
            SettingName, stored => stored?.Value.ToArray() ?? RandomNumberGenerator.GetBytes(KeyBytes), token);
        await FindKeyAsync(token);
    }
}
