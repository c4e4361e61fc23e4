using System.Security.Cryptography;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Errors;
using Ambry.S3.Requests;

namespace Ambry.Gateway.Encryption;

/// <summary>The key of an SSE-C request. Never stored, logged or returned. Immutable.</summary>
internal sealed class CustomerKey(byte[] bytes, string md5)
{
    public const string TargetPrefix = "x-amz-server-side-encryption-customer-";
    public const string SourcePrefix = "x-amz-copy-source-server-side-encryption-customer-";

    public byte[] Bytes => bytes;

    public string Md5 => md5;

    /// <summary>Null if none of the three headers is present.</summary>
    public static CustomerKey? Read(OperationCall call, string prefix, GatewayOptions options)
    {
        string? algorithm = call.Header(prefix + "algorithm")?.Trim();
        string? key = call.Header(prefix + "key");
        string? md5 = call.Header(prefix + "key-MD5")?.Trim();
        if ((algorithm ?? key ?? md5) is null)
        {
            return null;
        }

        if (!options.AllowsCustomerKeysWithoutTls && !call.FindOrigin(options).IsSecure)
        {
            throw EncryptionHeaders.Invalid(prefix + "key", "A customer-provided key requires a secure connection.");
        }

        if (algorithm != "AES256")
        {
            throw algorithm is null
                ? EncryptionHeaders.Invalid(prefix + "algorithm", "A customer-provided key requires an algorithm.")
                : new S3Exception(S3Errors.InvalidEncryptionAlgorithmError);
        }

        byte[] bytes = new byte[KeyWrap.KeyBytes];
        if (!Convert.TryFromBase64String(Base64Text.ClearUnusedBits(key ?? ""), bytes, out int length)
            || length != bytes.Length)
        {
            throw EncryptionHeaders.Invalid(prefix + "key", "The customer-provided key must be 32 bytes in Base64.");
        }

#pragma warning disable CA5351 // The protocol detects transmission errors with MD5; nothing is secured by it.
        return Convert.ToBase64String(MD5.HashData(bytes)) == md5
#pragma warning restore CA5351 // As above.
            ? new CustomerKey(bytes, md5)
            : throw EncryptionHeaders.Invalid(prefix + "key-MD5", "The MD5 of the key is missing or does not match.");
    }
}
