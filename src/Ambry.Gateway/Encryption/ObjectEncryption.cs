using System.Security.Cryptography;
using Ambry.Access;
using Ambry.Gateway.Documents;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Encryption;

/// <summary>
/// S3's rules for server-side encryption: chooses the kind for a write, checks a request against an existing object or
/// upload, obtains the data key and reports the encryption. Thread safe.
/// </summary>
internal sealed class ObjectEncryption(IObjectStore store, GatewayOptions options)
{
    /// <summary>The descriptor of the buckets' default encryption.</summary>
    public EncryptionDocument Document => field ??= new EncryptionDocument(store, this, options.EncryptsAll);

    private IKeyService Keys => options.Keys
        ?? throw new S3Exception(S3Errors.NotImplemented, "This gateway has no key service.");

    /// <summary>Generates the key of a new object or upload, as the headers or else the bucket ask.</summary>
    public async ValueTask<DataKey> CreateKeyAsync(OperationCall call)
    {
        var headers = EncryptionHeaders.Read(call, options);
        EncryptionConfiguration? bucket = await FindConfigurationAsync(call, headers);
        Envelope? envelope = headers.Customer is not null
            ? new Envelope(EncryptionKind.Customer, "")
            : headers.Managed ?? DefaultOf(bucket);
        if (envelope is null)
        {
            return default;
        }

        if (envelope.Kind == EncryptionKind.Kms)
        {
            envelope = envelope with { HasBucketKey = headers.BucketKey ?? bucket?.HasBucketKey ?? false };
        }

        headers.Answer(call, envelope, options);
        return await WrapAsync(call, envelope, RandomNumberGenerator.GetBytes(KeyWrap.KeyBytes), headers.Customer);
    }

    /// <summary>Generates another key under the master key of an upload, to store its content anew.</summary>
    public async ValueTask<DataKey> RenewAsync(OperationCall call, DataKey key) => key.Envelope is { } envelope
        ? await WrapAsync(call, envelope, RandomNumberGenerator.GetBytes(KeyWrap.KeyBytes), customer: null)
        : default;

    /// <summary>Tries a bucket's new default, so that a wrong key id fails now instead of at every upload.</summary>
    public async ValueTask CheckAsync(OperationCall call, EncryptionConfiguration configuration)
    {
        if (DefaultOf(configuration) is { } envelope)
        {
            await WrapAsync(call, envelope, RandomNumberGenerator.GetBytes(KeyWrap.KeyBytes), customer: null);
        }
    }

    /// <summary>Unwraps the key of an upload or object to add content, which cannot change the encryption.</summary>
    public async ValueTask<DataKey> ContinueAsync(OperationCall call, IReadOnlyList<VersionField> fields)
    {
        var headers = EncryptionHeaders.Read(call, options);
        Envelope? envelope = CheckSame(call, headers, fields);
        if (envelope is null && options.EncryptsAll)
        {
            throw new S3Exception(
                S3Errors.InvalidRequest,
                "This server encrypts all new content, and the object or upload is older and unencrypted. Copy the "
                + "object onto itself, or begin the upload again.");
        }

        if (headers.Customer is not null)
        {
            await FindConfigurationAsync(call, headers);
        }

        return new DataKey(envelope, await UnwrapAsync(call, envelope, headers.Customer, S3Errors.InvalidRequest));
    }

    /// <summary>
    /// For completing an upload or listing its parts. These need a customer's key if the upload has a checksum
    /// algorithm, because a checksum confirms a guess of the plaintext.
    /// </summary>
    public void DescribeUpload(OperationCall call, UploadRecord upload)
    {
        DescribeUpload(call, upload.Fields);
        if (upload.ChecksumAlgorithm is not null && LacksCustomerKey(call, upload.Fields))
        {
            throw new S3Exception(
                S3Errors.InvalidRequest,
                "The upload has a checksum algorithm and is encrypted with a customer-provided key, which must be "
                + "sent.");
        }
    }

    /// <summary>Whether the request may neither see nor test the checksums of this upload or object.</summary>
    public bool LacksCustomerKey(OperationCall call, IReadOnlyList<VersionField> fields) =>
        Envelope.Of(fields)?.Kind == EncryptionKind.Customer && EncryptionHeaders.Read(call, options).Customer is null;

    /// <summary>Checks a customer's key only if the request has one.</summary>
    public void DescribeUpload(OperationCall call, IReadOnlyList<VersionField> fields)
    {
        var headers = EncryptionHeaders.Read(call, options);
        Envelope? envelope = CheckSame(call, headers, fields);
        if (headers.Customer is not null)
        {
            UnwrapWithCustomerKey(envelope, headers.Customer, S3Errors.InvalidRequest);
        }
    }

    /// <summary>For reading attributes, which needs a customer's key but no master key.</summary>
    public void Describe(OperationCall call, StoredObject source)
    {
        (Envelope? envelope, CustomerKey? customer) = CheckRead(call, source);
        UnwrapWithCustomerKey(envelope, customer, S3Errors.AccessDenied);
    }

    /// <summary>The data key for reading the content; null for plaintext.</summary>
    public ValueTask<byte[]?> UnlockAsync(OperationCall call, StoredObject source)
    {
        (Envelope? envelope, CustomerKey? customer) = CheckRead(call, source);
        return UnwrapAsync(call, envelope, customer, S3Errors.AccessDenied);
    }

    /// <summary>The data key for an upload check. Sets no header, because the response may have begun.</summary>
    public ValueTask<byte[]?> UnlockForScanAsync(OperationCall call, IReadOnlyList<VersionField> fields) =>
        LacksCustomerKey(call, fields)
            ? throw new S3Exception(
                S3Errors.InvalidRequest, "This bucket checks its uploads, so the customer-provided key must be sent.")
            : UnwrapAsync(
                call, Envelope.Of(fields), EncryptionHeaders.Read(call, options).Customer, S3Errors.AccessDenied);

    /// <summary>Checks that the master key still opens a version. A customer's key is not needed.</summary>
    public async ValueTask RequireUsableAsync(OperationCall call, IReadOnlyList<VersionField> fields)
    {
        if (Envelope.Of(fields) is { Kind: not EncryptionKind.Customer } envelope)
        {
            await UnwrapAsync(call, envelope, customer: null, S3Errors.AccessDenied);
        }
    }

    public async ValueTask<DataKey> UnlockCopySourceAsync(OperationCall call, StoredObject source)
    {
        var envelope = Envelope.Of(source.Version.Fields);
        CustomerKey? customer = EncryptionHeaders.Read(call, options).SourceCustomer;
        return new DataKey(envelope, await UnwrapAsync(call, envelope, customer, S3Errors.AccessDenied));
    }

    /// <summary>
    /// The key of a copy that shares its source's bytes; null if they must be rewritten. Only the same master key
    /// allows sharing, because the blob keeps its first envelope, and the old master key would still open the copy.
    /// </summary>
    public async ValueTask<DataKey?> TryShareAsync(OperationCall call, DataKey source, DataKey target)
    {
        var headers = EncryptionHeaders.Read(call, options);
        if (!HasSameKey(source.Envelope, target.Envelope)
            || !CryptographicOperations.FixedTimeEquals(headers.Customer?.Bytes, headers.SourceCustomer?.Bytes))
        {
            return null;
        }

        return target.Envelope is null
            ? target
            : await WrapAsync(call, target.Envelope, source.Bytes!, headers.Customer);
    }

    private static Envelope? DefaultOf(EncryptionConfiguration? bucket) =>
        bucket?.Algorithm is { } algorithm ? EncryptionHeaders.ToEnvelope(algorithm, bucket.KeyId) : null;

    private static bool HasSameKey(Envelope? one, Envelope? other) =>
        one?.Kind == other?.Kind && one?.KeyName == other?.KeyName;

    /// <summary>Null unless the object has a customer's key.</summary>
    private static byte[]? UnwrapWithCustomerKey(Envelope? envelope, CustomerKey? customer, S3Error wrongKey) =>
        (envelope, customer) switch
        {
            ({ Kind: EncryptionKind.Customer }, null) => throw new S3Exception(
                S3Errors.InvalidRequest, "The object is encrypted with a customer-provided key, which must be sent."),
            ({ Kind: EncryptionKind.Customer }, _) =>
                KeyWrap.TryUnwrap(customer.Bytes, envelope.WrappedKey, envelope.EncodeHeader())
                ?? throw new S3Exception(wrongKey, "The customer-provided key is not the key of this object."),
            (_, null) => null,
            _ => throw new S3Exception(
                S3Errors.InvalidRequest, "The encryption parameters are not applicable to this object."),
        };

    /// <summary>As at AWS, a public bucket does not open objects under a KMS key to everybody.</summary>
    private static void RequireSignature(OperationCall call, Envelope envelope)
    {
        if (envelope.Kind == EncryptionKind.Kms && call.Caller.Kind == PrincipalKind.Anonymous)
        {
            throw EncryptionHeaders.Invalid("Authorization", "Objects under a KMS key require a signed request.");
        }
    }

    private (Envelope? Envelope, CustomerKey? Customer) CheckRead(OperationCall call, StoredObject source)
    {
        var headers = EncryptionHeaders.Read(call, options);
        return headers.Managed is null
            ? (CheckSame(call, headers, source.Version.Fields), headers.Customer)
            : throw new S3Exception(S3Errors.InvalidRequest, $"A read does not take {EncryptionHeaders.Name}.");
    }

    private Envelope? CheckSame(OperationCall call, EncryptionHeaders headers, IReadOnlyList<VersionField> fields)
    {
        var envelope = Envelope.Of(fields);
        if (headers.Managed is not null && !HasSameKey(headers.Managed, envelope))
        {
            throw new S3Exception(S3Errors.InvalidRequest, "The encryption differs from that of the upload or object.");
        }

        if (envelope is not null)
        {
            headers.Answer(call, envelope, options);
        }

        return envelope;
    }

    private async ValueTask<DataKey> WrapAsync(OperationCall call, Envelope envelope, byte[] key, CustomerKey? customer)
    {
        RequireSignature(call, envelope);
        byte[] wrapped = customer is null
            ? await Keys.WrapAsync(envelope.KeyName, key, envelope.EncodeHeader(), call.Aborted)
            : KeyWrap.Wrap(customer.Bytes, key, envelope.EncodeHeader());
        (await store.RequireUpgradeAsync(call.Aborted)).Require(call);
        return new DataKey(envelope with { WrappedKey = wrapped }, key);
    }

    private async ValueTask<byte[]?> UnwrapAsync(
        OperationCall call, Envelope? envelope, CustomerKey? customer, S3Error wrongKey)
    {
        byte[]? key = UnwrapWithCustomerKey(envelope, customer, wrongKey);
        if (key is not null || envelope is null)
        {
            return key;
        }

        RequireSignature(call, envelope);
        return await Keys.UnwrapAsync(envelope.KeyName, envelope.WrappedKey, envelope.EncodeHeader(), call.Aborted);
    }

    /// <exception cref="S3Exception">AccessDenied if the bucket blocks the request's customer key.</exception>
    private async ValueTask<EncryptionConfiguration?> FindConfigurationAsync(
        OperationCall call, EncryptionHeaders headers)
    {
        EncryptionConfiguration? configuration = await Document.FindEffectiveAsync(call.Approved, call.Aborted);
        return headers.Customer is not null && configuration?.BlockedType == "SSE-C"
            ? throw new S3Exception(S3Errors.AccessDenied, "This bucket blocks uploads with customer-provided keys.")
            : configuration;
    }
}
