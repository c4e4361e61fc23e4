namespace Ambry.S3.Client;

/// <summary>The keys that sign requests. Immutable; the secret is never printed.</summary>
public sealed record S3Keys(string AccessKey, string SecretKey, string? SessionToken = null)
{
    public override string ToString() => $"{nameof(S3Keys)} {AccessKey}";
}
