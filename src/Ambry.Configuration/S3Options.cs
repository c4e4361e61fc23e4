using Ambry.Gateway;

namespace Ambry.Configuration;

/// <summary>The S3 listener of a process, its gateway and its background work. Immutable.</summary>
/// <param name="Tls">Null when clients connect without TLS.</param>
internal sealed record S3Options(ListenAddress Listen, TlsFiles? Tls, GatewayOptions Gateway)
{
    /// <summary>Zero for never.</summary>
    public required TimeSpan AbandonedUploadsAfter { get; init; }

    /// <summary>Removals per second; 0 for no limit.</summary>
    public required int LifecycleRate { get; init; }

    /// <summary>The buckets that are created before the listener opens, unless they exist.</summary>
    public required IReadOnlyList<StartupBucket> Buckets { get; init; }
}
