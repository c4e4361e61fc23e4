namespace Ambry.S3.Auth;

/// <summary>Limits of signature checking; the defaults are those of AWS.</summary>
public sealed record SignatureOptions
{
    /// <summary>How far the client's clock may be off.</summary>
    public TimeSpan ClockSkewMax { get; init; } = TimeSpan.FromMinutes(15);

    /// <summary>The maximum lifetime of a presigned URL.</summary>
    public TimeSpan PresignedLifeMax { get; init; } = TimeSpan.FromDays(7);

    /// <summary>
    /// The maximum remaining lifetime of a version 2 URL; by default there is none, as at AWS. Zero rejects all version
    /// 2 signatures, including in forms.
    /// </summary>
    public TimeSpan OldUrlLifeMax { get; init; } = TimeSpan.MaxValue;

    /// <summary>Receives the access key and the expiry of each valid version 2 URL that no limit bounds.</summary>
    public Action<string, DateTimeOffset>? OnUnboundedUrl { get; init; }

    /// <summary>Whether a signature may name any region, as at a MinIO server that has none configured.</summary>
    public bool AcceptsAnyRegion { get; init; }

    /// <summary>Whether the region may be empty, the content hash missing and an unused header unsigned.</summary>
    public bool IsLenient { get; init; }

    /// <summary>The number of cached signing keys; an access key needs one per day.</summary>
    public int SigningKeyCacheSize { get; init; } = 4_096;
}
