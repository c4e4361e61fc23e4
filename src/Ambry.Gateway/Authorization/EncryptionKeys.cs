using Ambry.Access;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Authorization;

/// <summary>
/// The condition keys for the encryption of the version that a write stores, whether headers, the bucket's default or
/// an existing version choose it. Each key is named by its header. Immutable.
/// </summary>
/// <param name="ofBucket">Null if the bucket has no default, or if it does not apply to this write.</param>
internal sealed class EncryptionKeys(
    OperationCall call, AccessTarget target, EncryptionConfiguration? ofBucket, GatewayOptions options)
{
    private const string Algorithm = EncryptionHeaders.Name;
    private const string KeyId = Algorithm + "-aws-kms-key-id";
    private const string CustomerAlgorithm = CustomerKey.TargetPrefix + "algorithm";
    private const string Aes = "AES256";
    private const string Kms = "aws:kms";

    private string? DefaultKeyName => ofBucket?.Algorithm == Kms ? KeyNames.Parse(ofBucket.KeyId) : null;

    public AttributeValue Find(string header) =>
        target.Stored is { } stored ? OfEnvelope(header, Envelope.Of(stored.Fields))
        : OperationKeys.IsUpload(call) ? OfRequest(header)
        : new([]);

    private AttributeValue OfRequest(string header)
    {
        if (call.Header(header)?.Trim() is { } text)
        {
            return new([header == KeyId && KeyNames.Parse(text) is { } name ? SpellingsOf(name) : [text]]);
        }

        var asked = call.Header(Algorithm)?.Trim();
        var isDefault = asked is null && call.Header(CustomerAlgorithm) is null;
        string[] implied = header switch
        {
            Algorithm when isDefault && ofBucket?.Algorithm is { } algorithm => [algorithm],
            KeyId when isDefault && DefaultKeyName is { } keyName => SpellingsOf(keyName),
            KeyId when asked == Kms => SpellingsOf(IKeyService.DefaultKey),
            _ => [],
        };
        return new([]) { Implied = implied };
    }

    private AttributeValue OfEnvelope(string header, Envelope? envelope)
    {
        string[] spellings = (header, envelope?.Kind) switch
        {
            (Algorithm, EncryptionKind.S3) or (CustomerAlgorithm, EncryptionKind.Customer) => [Aes],
            (Algorithm, EncryptionKind.Kms) => [Kms],
            (KeyId, EncryptionKind.Kms) => SpellingsOf(envelope!.KeyName),
            _ => [],
        };

        // The writer need not have named the encryption that a default gives.
        var isDefault = envelope?.Kind switch
        {
            EncryptionKind.S3 => ofBucket?.Algorithm == Aes,
            EncryptionKind.Kms => envelope!.KeyName == DefaultKeyName
                || (header == KeyId && envelope.KeyName == IKeyService.DefaultKey),
            _ => false,
        };
        return new(spellings.Length > 0 ? [spellings] : []) { Implied = spellings, MayBeAbsent = isDefault };
    }

    /// <summary>The ARN of responses comes first. Policies lose the regions of their ARNs when they compile.</summary>
    private string[] SpellingsOf(string name)
    {
        string[] ids = [$"key/{name}", $"alias/{name}"];
        string[] regions = [options.Region, ""];
        var arns =
            from account in KeyArns.AccountsOf(call, target.Bucket?.Owner ?? call.Owner, options).Append("")
            from region in regions
            from id in ids
            select $"arn:aws:kms:{region}:{account}:{id}";
        return [.. arns, .. ids, name, $"arn:aws:kms:{name}"];
    }
}
