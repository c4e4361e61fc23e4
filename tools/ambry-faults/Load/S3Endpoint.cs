namespace Ambry.Faults.Load;

/// <summary>An S3 address and its credentials. Never printed, because it holds a secret.</summary>
internal sealed record S3Endpoint(Uri Address, string Region, string AccessKey, string SecretKey)
{
    /// <summary>The name of the process that listens there, if it is known.</summary>
    public string? Node { get; init; }

    public override string ToString() => Address.ToString();
}
