using Ambry.Gateway.Pipeline;
using Ambry.S3.Errors;

namespace Ambry.Gateway.Encryption;

/// <summary>The ARNs by which a request may name a master key. The keys belong to the whole store.</summary>
internal static class KeyArns
{
    /// <summary>The numbers of the store's root, of the bucket's account and of the caller's.</summary>
    public static IEnumerable<string> AccountsOf(OperationCall call, string bucketOwner, GatewayOptions options) =>
        new[] { options.AccountId, call.Owners.Find(bucketOwner)?.AccountId, call.Caller.AccountNumber }
            .OfType<string>()
            .Distinct();

    /// <exception cref="S3Exception">The key id is an ARN with further fields or of another account.</exception>
    public static void Check(OperationCall call, string? keyId, GatewayOptions options)
    {
        if (keyId?.Split(':') is ["arn", "aws", "kms", .. var fields]
            && fields is not ([_] or [_, "", _])
            && !(fields is [_, var account, _] && AccountsOf(call, call.BucketOwner, options).Contains(account)))
        {
            throw new S3Exception(
                KmsErrors.NotFound,
                $"The ARN of a key is arn:aws:kms:{options.Region}:{options.AccountId}:key/NAME, or the same with "
                + "the number of your account or the bucket's.");
        }
    }
}
