using Ambry.Handles;

namespace Ambry.Host.Handles;

/// <summary>
/// Adds the listener and the keys. Immutable; <see cref="HandleOptionsRules"/> says what is wrong with them.
/// </summary>
internal sealed record HandleOptions : HandleApiOptions
{
    public required ListenAddress Listen { get; init; }

    /// <summary>
    /// What clients show as "Authorization: Bearer", and what signatures are made with. Without one the API is for
    /// this machine alone, and what it signs is worth nothing after a restart.
    /// </summary>
    public string? Key { get; init; }

    /// <summary>Taken as <see cref="Key"/> is; the first of all signs.</summary>
    public IReadOnlyList<string> MoreKeys { get; init; } = [];

    /// <summary>Holds still more of them; null for none.</summary>
    public string? KeyFile { get; init; }

    /// <summary>Null when clients connect without TLS.</summary>
    public TlsFiles? Tls { get; init; }

    /// <summary>Those of the configuration itself, in order.</summary>
    public IReadOnlyList<string> Keys => Key is null ? MoreKeys : [Key, .. MoreKeys];

    /// <summary>Without the keys.</summary>
    public override string ToString() => $"HandleOptions {{ Listen = {Listen} }}";
}
