using Ambry.Gateway.Lifecycle;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Lifecycle;
using Ambry.S3.Errors;
using Ambry.S3.Payload;

namespace Ambry.Gateway.Documents;

/// <summary>The lifecycle rules. Deleting them also stops a running pass.</summary>
internal sealed class LifecycleRulesDocument(IBucketStore store, TimeSpan day) : CachedDocument<LifecycleSchedule>(
    store, "lifecycle", BucketSettingNames.Lifecycle, S3Errors.NoSuchLifecycleConfiguration)
{
    /// <summary>Leaves room for indentation, which is not stored.</summary>
    private const int BodyBytesMax = 2 * BucketSettings.MaxValueBytes;

    public override bool NeedsDigest => true;

    protected override LifecycleSchedule Parse(ReadOnlyMemory<byte> stored)
    {
        try
        {
            return new LifecycleSchedule(LifecycleDocument.RulesOf(stored), day);
        }
        catch (InvalidDataException)
        {
            // The objects stay accessible. The lifecycle worker logs the fault.
            return new LifecycleSchedule([], day);
        }
    }

    protected override Task<ReadOnlyMemory<byte>> ReadAsync(
        OperationCall call, BodyRules rules, GatewayOptions options) =>
        RequestBody.ReadDocumentAsync(call, rules, BodyBytesMax);

    protected override async ValueTask<ReadOnlyMemory<byte>?> AcceptAsync(
        OperationCall call, ReadOnlyMemory<byte> body)
    {
        var document = LifecycleDocument.Parse(
            body, call.Header(LifecycleDocument.MinimumSizeHeader), call.Ids.RequestId, call.Permissions.IsLenient);
        var stored = document.ToStored();
        if (stored.Length > BucketSettings.MaxValueBytes)
        {
            throw new S3Exception(S3Errors.InvalidRequest, "A bucket's lifecycle rules may take at most 256 KiB.");
        }

        (await Store.RequireUpgradeAsync(call.Aborted)).Require(call);
        call.Answer(LifecycleDocument.MinimumSizeHeader, document.MinimumSize);
        return stored;
    }

    protected override ReadOnlyMemory<byte> Show(OperationCall call, BucketRecord bucket, ReadOnlyMemory<byte>? stored)
    {
        if (stored is not { } value)
        {
            return default;
        }

        var document = LifecycleDocument.FromStored(value);
        call.Answer(LifecycleDocument.MinimumSizeHeader, document.MinimumSize);
        return ToBytes(document.Xml);
    }
}
