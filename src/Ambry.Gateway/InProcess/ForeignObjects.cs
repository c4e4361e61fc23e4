using System.Security.Cryptography;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.Operations;
using Ambry.Objects;
using Ambry.Objects.Encryption;

namespace Ambry.Gateway.InProcess;

/// <summary>
/// Gives the objects of another store the stored form of this gateway's objects. It authorizes nothing. A refusal is
/// an S3Exception. Stateless.
/// </summary>
public static class ForeignObjects
{
    /// <summary>The stored headers of a listed version.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> HeadersOfClass(string? storageClass) =>
        StoredClass.Adopt(storageClass);

    /// <param name="headers">Those of the store's response to a GET, by names of any case.</param>
    public static PutObjectRequest ToRequest(
        string owner, ObjectContent content, IReadOnlyDictionary<string, string> headers)
    {
        var metadata = ObjectMetadata.Adopt(headers);
        return new PutObjectRequest(owner, content, metadata.Headers, metadata.UserMetadata, Condition: default);
    }

    /// <summary>The stream owns the reader, and must be disposed asynchronously.</summary>
    public static Stream ToStream(ObjectReader reader, long lengthBytes) =>
        new ObjectReaderStream(reader, lengthBytes, hashes: null);

    /// <summary>Returns the data key of an object under a master key.</summary>
    public static ValueTask<byte[]> UnwrapAsync(Envelope envelope, IKeyService keys, CancellationToken token) =>
        keys.UnwrapAsync(envelope.KeyName, envelope.WrappedKey, envelope.EncodeHeader(), token);

    /// <summary>Encrypts with a new data key. The ETag stays as the digest has it.</summary>
    public static async ValueTask<PutObjectRequest> EncryptAsync(
        PutObjectRequest request, Envelope envelope, IKeyService keys, CancellationToken token)
    {
        byte[] key = RandomNumberGenerator.GetBytes(KeyWrap.KeyBytes);
        byte[] wrapped = await keys.WrapAsync(envelope.KeyName, key, envelope.EncodeHeader(), token);
        return request with
        {
            Content = request.Content.EncryptObject(key),
            Fields = new DataKey(envelope with { WrappedKey = wrapped }, key).AddTo(request.Fields),
        };
    }
}
