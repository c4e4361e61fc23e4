using System.Buffers;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Payload;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Documents;

/// <summary>
/// Describes one configuration of a bucket: its sub-resource, its setting, and the rules between the document that a
/// caller sends and the value that is stored. Callers are already authorized. Thread safe.
/// </summary>
/// <param name="selector">The query parameter of its rows in the operation table.</param>
/// <param name="name">One of <see cref="BucketSettingNames"/>.</param>
/// <param name="absence">The error of a read while the bucket has no such document; null if it always has one.</param>
internal abstract class BucketDocument(IBucketStore store, string selector, string name, S3Error? absence)
{
    /// <summary>The operations that get, set and delete the document.</summary>
    public IEnumerable<S3Operation> Operations => S3OperationTable.All.Where(row =>
        row is { Level: S3Level.Bucket, State: S3OperationState.Implemented } && row.Selector == selector);

    /// <summary>Whether AWS requires a digest of the body.</summary>
    public virtual bool NeedsDigest => false;

    /// <summary>Whether AWS confirms a PUT with 204 instead of 200.</summary>
    public virtual bool ConfirmsWithNoContent => false;

    public virtual string ContentType => ResponseDocuments.ContentType;

    protected IBucketStore Store => store;

    /// <summary>The value that a deletion stores; null removes the setting.</summary>
    protected virtual ReadOnlyMemory<byte>? Deleted => null;

    public static ReadOnlyMemory<byte> ToBytes(IXmlDocument document)
    {
        var buffer = new ArrayBufferWriter<byte>(1024);
        document.WriteTo(new XmlOutput(buffer));
        return buffer.WrittenSpan.ToArray();
    }

    public static S3Exception Absent(OperationCall call, S3Error absence) =>
        new(absence) { Extras = [new("BucketName", call.BucketName)] };

    public bool IsSet(BucketRecord bucket) => bucket.HasSetting(name);

    /// <summary>The stored value; null for none.</summary>
    public ValueTask<ReadOnlyMemory<byte>?> FindStoredAsync(BucketRecord bucket, CancellationToken token) =>
        store.FindBucketSettingAsync(bucket, name, token);

    /// <param name="value">Has passed the document's rules; null removes the setting.</param>
    public ValueTask<Outcome<BucketRecord>> StoreAsync(
        BucketRef bucket, ReadOnlyMemory<byte>? value, CancellationToken token) =>
        store.SetBucketSettingAsync(bucket, name, value, token);

    /// <summary>Returns the document as S3 shows it.</summary>
    public async Task<ReadOnlyMemory<byte>> GetAsync(OperationCall call)
    {
        var bucket = (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        return Show(call, bucket, await FindStoredAsync(bucket, call.Aborted)) is { IsEmpty: false } document
            ? document
            : throw Absent(call, absence!);
    }

    /// <summary>Checks that the bucket exists, then reads, checks and stores the body of the call.</summary>
    public async Task<BucketRecord> SetAsync(OperationCall call, BodyRules rules, GatewayOptions options)
    {
        (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        var value = await AcceptAsync(call, await ReadAsync(call, rules, options));
        var stored = await StoreAsync(call.Bucket, value, call.Aborted);
        return stored.Error == ObjectError.Unavailable && options.Sites?.Absent is [_, ..] absent
            ? throw new S3Exception(
                S3Errors.ServiceUnavailable,
                $"The change is not confirmed, and these sites do not answer: {string.Join(", ", absent)}.")
            : stored.Require(call);
    }

    /// <summary>Also succeeds if the bucket has no such document.</summary>
    public virtual async Task<BucketRecord> DeleteAsync(OperationCall call) =>
        (await StoreAsync(call.Bucket, Deleted, call.Aborted)).Require(call);

    protected virtual Task<ReadOnlyMemory<byte>> ReadAsync(
        OperationCall call, BodyRules rules, GatewayOptions options) =>
        RequestBody.ReadDocumentAsync(call, rules, options.SmallDocumentBytesMax);

    /// <summary>Checks a caller's document and returns the value to store; null removes the setting.</summary>
    /// <exception cref="S3Exception">The document is refused.</exception>
    protected abstract ValueTask<ReadOnlyMemory<byte>?> AcceptAsync(OperationCall call, ReadOnlyMemory<byte> body);

    /// <summary>Turns the stored value into the document; returns an empty one if the bucket has none.</summary>
    protected virtual ReadOnlyMemory<byte> Show(
        OperationCall call, BucketRecord bucket, ReadOnlyMemory<byte>? stored) => stored ?? default;
}
