using Ambry.Metadata;
using Ambry.Objects.Encryption;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>
/// Stores incoming content unless it exceeds a quota. Content of known length is checked before its first byte is read,
/// other content while it arrives. Thread safe.
/// </summary>
internal sealed class ContentWriter(IMetadataStore metadata, IBlobRouter router)
{
    public async ValueTask<(ObjectError Error, PutBlobResult Blob)> PutAsync(
        QuotaClaim claim, ObjectContent content, PutBlobOptions options, CancellationToken token)
    {
        var error = await CheckAsync(claim, content, content.LengthBytes ?? 0, token);
        if (error != ObjectError.None)
        {
            return (error, default);
        }

        try
        {
            var stream = content.LengthBytes is null ? Limit(claim, content) : content.Stream;
            var put = await router.PutAsync(options, stream, token);
            return (ObjectErrorMap.From(put.Error), put);
        }
        catch (ContentRefusedException refusal)
        {
            return (refusal.Error, default);
        }
    }

    private QuotaStream Limit(QuotaClaim claim, ObjectContent content) =>
        new(content.Stream, (storedBytes, token) => CheckAsync(claim, content, storedBytes, token));

    private async ValueTask<ObjectError> CheckAsync(
        QuotaClaim claim, ObjectContent content, long storedBytes, CancellationToken token) =>
        ObjectErrorMap.From(await metadata.CheckQuotaAsync(
            claim.Bucket, claim.Key, claim.KeptBytes + content.PlainBytesOf(storedBytes), claim.Part, token));
}
