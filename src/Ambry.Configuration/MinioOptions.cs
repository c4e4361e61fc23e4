namespace Ambry.Configuration;

/// <summary>The settings that only `ambry server DIR` has. Immutable.</summary>
/// <param name="HasPublicMetrics">Whether the metrics paths need no token.</param>
/// <param name="PublicUrl">The address under which clients know the server; null when none is configured.</param>
internal sealed record MinioOptions(bool HasPublicMetrics, Uri? PublicUrl)
{
    /// <summary>Null unless the server lies on MinIO's drives.</summary>
    public StoredSettings? Stored { get; init; }

    /// <summary>Returns MINIO_KMS_SECRET_KEY on MinIO's drives. A record would print a plain secret.</summary>
    public Func<string?>? KmsSecret { get; init; }

    /// <summary>Whether a host name is a subdomain of one of the domains, and not itself one of them.</summary>
    public static bool NamesBucket(string host, IReadOnlyList<string> domains) =>
        !domains.Contains(host, StringComparer.OrdinalIgnoreCase)
        && domains.Any(domain => host.EndsWith($".{domain}", StringComparison.OrdinalIgnoreCase));

    /// <summary>Lists the server's own host: s3.example.com under example.com would address the bucket "s3".</summary>
    public IReadOnlyList<string> AddPublicHost(IReadOnlyList<string> domains) =>
        PublicUrl is not null && NamesBucket(PublicUrl.Host, domains) ? [.. domains, PublicUrl.Host] : domains;
}
