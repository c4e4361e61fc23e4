using Ambry.Metadata;

namespace Ambry.Sites;

/// <summary>
/// Knows the settings that hold secrets. Each site seals them with its own key ring, so they travel in a portable form.
/// Faults are IOExceptions. Thread safe.
/// </summary>
public interface ISiteSecrets
{
    /// <summary>
    /// Returns the portable form of any shared setting. Equal content gives equal bytes at all sites.
    /// </summary>
    ValueTask<byte[]> ExportAsync(string name, ReadOnlyMemory<byte> stored, CancellationToken token);

    /// <summary>Returns the value to store, whose export equals the portable form.</summary>
    ValueTask<byte[]> ImportAsync(string name, byte[] portable, CancellationToken token);

    /// <summary>Returns the first portable master key, with the versions that only the second has in front.</summary>
    byte[] JoinKeys(byte[] deciding, byte[] other);

    /// <summary>
    /// Returns the primary's portable value of any other setting. If the primary cannot open its secret, the value has
    /// this site's secret instead, or is null without one.
    /// </summary>
    byte[]? KeepSecret(string name, byte[] deciding, byte[]? own) => deciding;

    /// <exception cref="SiteRefusedException">This store cannot seal the secrets of a group.</exception>
    ValueTask CheckSealingAsync(CancellationToken token) => default;

    /// <summary>The shared secrets in use, by their settings. A fingerprint changes only with its secret.</summary>
    ValueTask<IReadOnlyDictionary<string, long>> ListFingerprintsAsync(CancellationToken token) =>
        new(new Dictionary<string, long>());

    /// <summary>Whether this site has the master key that a version needs, enabled or not.</summary>
    ValueTask<bool> HasKeyOfAsync(ObjectVersion version, CancellationToken token);

    /// <summary>Reads all metadata of this site.</summary>
    /// <param name="name">Without the prefix of its setting.</param>
    ValueTask<bool> IsKeyUsedAsync(string name, CancellationToken token);
}
