namespace Ambry.Gateway.Encryption;

/// <summary>
/// Wraps the data keys of objects with named master keys. Thread safe. Both methods throw an S3Exception for a key that
/// is unknown, disabled or lost, and an IOException when a retry may succeed.
/// </summary>
public interface IKeyService
{
    /// <summary>The key of SSE-S3, and of SSE-KMS without a key id.</summary>
    const string DefaultKey = "aws/s3";

    /// <param name="context">Authenticated with the data key; unwrapping requires the same bytes.</param>
    ValueTask<byte[]> WrapAsync(string keyName, byte[] dataKey, byte[] context, CancellationToken token);

    ValueTask<byte[]> UnwrapAsync(string keyName, byte[] wrapped, byte[] context, CancellationToken token);
}
