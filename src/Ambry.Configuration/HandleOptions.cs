using Ambry.Handles;

namespace Ambry.Configuration;

/// <summary>Adds the listener and the keys. Immutable; validated by <see cref="HandleOptionsRules"/>.</summary>
internal sealed record HandleOptions : HandleApiOptions
{
    public required ListenAddress Listen { get; init; }

    /// <summary>
    /// The "Authorization: Bearer" token and signing key. Without one the API serves only this machine, and its
    /// signatures become invalid on restart.
    /// </summary>
    public string? Key { get; init; }

    /// <summary>Accepted like <see cref="Key"/>; the first key overall signs.</summary>
    public IReadOnlyList<string> MoreKeys { get; init; } = [];

    /// <summary>A file with more keys; null for none.</summary>
    public string? KeyFile { get; init; }

    /// <summary>Null when clients connect without TLS.</summary>
    public TlsFiles? Tls { get; init; }

    /// <inheritdoc cref="ConsoleSettings.UrlBesideS3"/>
    public Uri? ConsoleUrl { get; init; }

    /// <summary>The keys given directly in the configuration, in order.</summary>
    public IReadOnlyList<string> Keys => Key is null ? MoreKeys : [Key, .. MoreKeys];

    /// <summary>Omits the keys.</summary>
    public override string ToString() => $"HandleOptions {{ Listen = {Listen} }}";
}
