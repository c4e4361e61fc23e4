using Ambry.Metadata;

namespace Ambry.Node.MetadataStore;

/// <summary>Reads settings that changed.</summary>
/// <param name="names">The changed names; null when any setting may have changed.</param>
/// <exception cref="IOException">The settings cannot be read just now.</exception>
internal delegate ValueTask SettingsRefresh(
    ISystemSettings settings, IReadOnlyCollection<string>? names, CancellationToken token);
