namespace Ambry.Faults.Load;

/// <summary>An S3 address and its credentials. Never printed, because it holds a secret.</summary>
internal sealed record S3Endpoint(Uri Address, string Region, string AccessKey, string SecretKey)
{
    public override string ToString() => Address.ToString();
}
