using System.Security.Cryptography;
using System.Text;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Encryption;

namespace Ambry.Gateway.Encryption;

/// <summary>The unwrapped key of one object. The default value stands for plaintext and changes nothing.</summary>
internal readonly record struct DataKey(Envelope? Envelope, byte[]? Bytes)
{
    public IReadOnlyList<VersionField> AddTo(IReadOnlyList<VersionField> fields) =>
        Envelope is null ? fields : fields.With(VersionFields.Encryption, Envelope.Encode());

    /// <summary>Only once for a key; see <see cref="EncryptedContent.EncryptObject"/>.</summary>
    public PutObjectRequest Encrypt(PutObjectRequest request) => Bytes is null
        ? request
        : request with { Content = HideMd5(request.Content).EncryptObject(Bytes), Fields = AddTo(request.Fields) };

    public ObjectContent EncryptPart(ObjectContent content) =>
        Bytes is null ? content : HideMd5(content).EncryptPart(Bytes);

    /// <summary>
    /// Only SSE-S3 shows the content's MD5. The other kinds show a keyed hash, which is the same for a repeated part.
    /// </summary>
    private ObjectContent HideMd5(ObjectContent content)
    {
        byte[] key = Bytes!;
        return Envelope!.Kind == EncryptionKind.S3 ? content : content with
        {
            Digest = () =>
            {
                ContentDigest digest = content.Digest();
                byte[] hash = HMACSHA256.HashData(key, Encoding.ASCII.GetBytes("etag:" + digest.ETag));
                return digest with { ETag = Convert.ToHexStringLower(hash, 0, MD5.HashSizeInBytes) };
            },
        };
    }
}
