using System.Security.Cryptography;
using System.Text;
using Ambry.Metadata.Operations;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Importing;

/// <summary>
/// Keeps 16 bytes for each imported version. They outlive its deletion, so that a later import can tell a deleted
/// version from one that never arrived. They are stored as marks under the complement of the bucket's id, which every
/// replica with imports can apply and the end of a fall-back does not touch. Thread safe.
/// </summary>
public sealed class ImportReceipts
{
    private readonly ShardSet _shards;

    internal ImportReceipts(ShardSet shards) => _shards = shards;

    /// <summary>Returns the empty id if there is none.</summary>
    /// <param name="sourceId">Null for the null version.</param>
    /// <exception cref="IOException">The shard is unavailable.</exception>
    public async ValueTask<Guid> FindAsync(
        BucketRecord bucket, ObjectKey key, string? sourceId, CancellationToken token)
    {
        var query = new GetQuery(null, StateKeys.KeyMark(PlaceOf(bucket.Id), NameOf(key, sourceId)));
        var page = await ShardSet.RequireAsync(_shards.ShardOf(bucket, key), query, token);
        return StoredMark.Decode(page.FirstValue).Fallback;
    }

    /// <param name="receipt">The empty id withdraws it.</param>
    public ValueTask<MetadataError> PutAsync(
        BucketRecord bucket, ObjectKey key, string? sourceId, Guid receipt, CancellationToken token) =>
        _shards.ChangeAsync(
            _shards.ShardOf(bucket, key),
            new MarkKeyCommand(PlaceOf(bucket.Id), NameOf(key, sourceId), receipt, KeyMark.Arrived),
            token);

    internal static BucketId PlaceOf(BucketId bucket) => new(~bucket.Value);

    /// <summary>The start of the key keeps the rows of neighbouring keys together.</summary>
    private static ObjectKey NameOf(ObjectKey key, string? sourceId)
    {
        byte[] digest = SHA256.HashData([.. key.Span, 0xFF, .. Encoding.UTF8.GetBytes(sourceId ?? "")]);
        byte[] name = [.. key.Span[..Math.Min(key.Span.Length, 128)], .. digest[..12]];
        return new ObjectKey(name);
    }
}
