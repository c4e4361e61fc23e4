using System.Collections.Concurrent;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.InProcess;
using Ambry.Identity.Kms;
using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Import.Copying;

/// <summary>
/// Encrypts imported objects as their source did. A source's master key never leaves it, so a key of the same name
/// takes its place, and is created if there is none. Thread safe.
/// </summary>
internal sealed class ImportKeys(IKeyService service, KmsKeyStore store, KeyAdministration administration)
{
    private readonly ConcurrentDictionary<string, bool> _known = [];

    /// <summary>The encryption that S3's algorithm and key id ask for; null for none.</summary>
    public static Envelope? ToEnvelope(string? algorithm, string? keyId, bool hasBucketKey) => algorithm switch
    {
        null or "" => null,
        "AES256" => new Envelope(EncryptionKind.S3, IKeyService.DefaultKey),
        _ => new Envelope(EncryptionKind.Kms, SettingRewrites.KeyNameOf(keyId), HasBucketKey: hasBucketKey),
    };

    public async Task<PutObjectRequest> EncryptAsync(
        PutObjectRequest request, Envelope envelope, CancellationToken token)
    {
        await EnsureAsync(envelope.KeyName, token);
        return await ForeignObjects.EncryptAsync(request, envelope, service, token);
    }

    /// <summary>Returns a version's data key; null for plaintext.</summary>
    public async Task<byte[]?> UnwrapAsync(ObjectVersion version, CancellationToken token) =>
        Envelope.Of(version.Fields) is { } envelope ? await ForeignObjects.UnwrapAsync(envelope, service, token) : null;

    public async Task EnsureAsync(string name, CancellationToken token)
    {
        if (name == IKeyService.DefaultKey || _known.ContainsKey(name))
        {
            return;
        }

        try
        {
            if (await store.FindAsync(name, token) is null)
            {
                await administration.CreateAsync(name, vaultKey: null, token);
            }
        }
        catch (KmsRefusedException refusal)
        {
            // Another worker may have created it first.
            _ = await store.FindAsync(name, token)
                ?? throw SourceException.Refused($"its master key {name} cannot be created: {refusal.Message}");
        }

        _known[name] = true;
    }
}
