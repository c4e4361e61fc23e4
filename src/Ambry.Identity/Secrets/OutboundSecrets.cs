using System.Text.Json;
using Ambry.Metadata;

namespace Ambry.Identity.Secrets;

/// <summary>
/// The secrets with which the store signs its own requests to other servers. They are sealed whenever those of access
/// keys are. Every method throws an IOException if the settings are unavailable. Thread safe.
/// </summary>
internal sealed class OutboundSecrets(ISystemSettings settings, SecretSeal seal)
{
    /// <summary>Begins the names of secrets whose loss needs no operator.</summary>
    public const string Dispensable = "dispensable/";

    public const string Prefix = "outbound-secret/";

    /// <summary>The ring key of each sealed secret that is needed, by the secret's name.</summary>
    public static async Task<IEnumerable<(string Name, string RingKeyId)>> ListSealedAsync(
        ISystemSettings settings, CancellationToken token) =>
        from setting in await settings.ListAsync(Prefix, token)
        let box = Parse(setting).Sealed
        where box is not null && !setting.Name.StartsWith(Prefix + Dispensable, StringComparison.Ordinal)
        select (setting.Name[Prefix.Length..], KeyRing.IdOf(box));

    /// <summary>Returns a setting's value with its secret in plaintext; null if the ring does not open it.</summary>
    public static byte[]? TryExport(string setting, ReadOnlyMemory<byte> stored, KeyRing? ring) =>
        TryOpen(new Setting(setting, 1, stored), ring) is { } secret
            ? JsonSerializer.SerializeToUtf8Bytes(new Stored(secret, null))
            : null;

    /// <summary>Reverses <see cref="TryExport"/>; null for a value that is still sealed.</summary>
    public async Task<byte[]?> TryImportAsync(string setting, byte[] portable, CancellationToken token) =>
        TryOpen(new Setting(setting, 1, portable), ring: null) is { } secret
            ? await CloseAsync(setting[Prefix.Length..], secret, token)
            : null;

    public async Task PutAsync(string name, string secret, CancellationToken token) =>
        Require(await settings.PutAsync(Prefix + name, await CloseAsync(name, secret, token), null, token));

    /// <summary>Keeps the secret that another process has stored first.</summary>
    public async Task PutIfAbsentAsync(string name, string secret, CancellationToken token)
    {
        SettingResult result = await settings.PutAsync(Prefix + name, await CloseAsync(name, secret, token), 0, token);
        Require(result.Error == MetadataError.PreconditionFailed ? default : result);
    }

    /// <summary>Null if there is none.</summary>
    public async Task<string?> FindAsync(string name, CancellationToken token) =>
        await settings.FindAsync(Prefix + name, token) is not { } setting ? null
        : TryOpen(setting, seal.Ring) ?? throw new IOException($"the key ring does not open the secret of {name}");

    /// <summary>Null also if the key ring does not open it.</summary>
    public async Task<string?> TryFindAsync(string name, CancellationToken token) =>
        await settings.FindAsync(Prefix + name, token) is { } setting ? TryOpen(setting, seal.Ring) : null;

    public async Task DeleteAsync(string name, CancellationToken token) =>
        Require(await settings.DeleteAsync(Prefix + name, null, token));

    /// <summary>Seals all with the ring's first key. One that is replaced meanwhile has that key already.</summary>
    public async Task ResealAsync(KeyRing ring, CancellationToken token)
    {
        foreach (Setting setting in await settings.ListAsync(Prefix, token))
        {
            if (KeyRing.IdOf(Parse(setting).Sealed ?? "") != ring.FirstId && TryOpen(setting, ring) is { } secret)
            {
                var stored = new Stored(null, ring.Seal(ring.FirstId, secret, setting.Name));
                SettingResult result = await settings.PutAsync(
                    setting.Name, JsonSerializer.SerializeToUtf8Bytes(stored), setting.Version, token);
                Require(result.Error == MetadataError.PreconditionFailed ? default : result);
            }
        }
    }

    private static Stored Parse(Setting setting) => JsonSerializer.Deserialize<Stored>(setting.Value.Span)!;

    private static string? TryOpen(Setting setting, KeyRing? ring) =>
        Parse(setting) is var stored && stored.Sealed is { } box ? ring?.TryOpen(box, setting.Name) : stored.Plain;

    private static void Require(SettingResult result)
    {
        if (result.Error != MetadataError.None)
        {
            throw new IOException($"a secret cannot be stored: {result.Error}");
        }
    }

    private async Task<byte[]> CloseAsync(string name, string secret, CancellationToken token) =>
        JsonSerializer.SerializeToUtf8Bytes(await seal.FindSealingKeyAsync(settings, token) is var (ring, id)
            ? new Stored(null, ring.Seal(id, secret, Prefix + name))
            : new Stored(secret, null));

    private sealed record Stored(string? Plain, string? Sealed);
}
