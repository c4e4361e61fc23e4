using Ambry.Metadata.State;

namespace Ambry.Metadata.Shards;

/// <summary>
/// Finds an object version under concurrent changes. Each read fetches one state key, and a version can move between
/// older and current. A miss is therefore trusted only if the current version was the same before and after it:
/// versions never come back, so nothing moved. Stateless.
/// </summary>
internal static class VersionQueries
{
    /// <summary>Bounds the retries for a key that changes while it is read.</summary>
    private const int MaxTries = 16;

    public static async ValueTask<ShardPage> FindAsync(IShardState state, VersionQuery query, CancellationToken token)
    {
        byte[] at = StateKeys.Object(query.Owner, query.Key);
        ulong? missedUnder = null;
        for (int i = 0; i < MaxTries; i++)
        {
            if (await state.GetAsync(at, token) is not { } bytes)
            {
                return Missing;
            }

            var current = StoredValues.Version(bytes);
            if (current.Number == missedUnder)
            {
                return Missing;
            }

            if (new VersionRef(query.Version).Matches(current))
            {
                return Found(at, bytes);
            }

            if (await FindOlderAsync(state, query, token) is { } older)
            {
                return older;
            }

            missedUnder = current.Number;
        }

        return ShardPage.Refused(MetadataError.Busy);
    }

    private static ShardPage Missing { get; } = new(MetadataError.None, [], IsTruncated: false);

    private static ShardPage Found(byte[] key, ReadOnlyMemory<byte> value) =>
        new(MetadataError.None, [new ShardRow(key, value)], IsTruncated: false);

    private static async ValueTask<ShardPage?> FindOlderAsync(
        IShardState state, VersionQuery query, CancellationToken token)
    {
        var number = query.Version;
        if (number is null && await state.GetAsync(StateKeys.OlderNull(query.Owner, query.Key), token) is { } pointer)
        {
            number = StoredValues.Counter(pointer);
        }

        if (number is not { } version)
        {
            return null;
        }

        byte[] at = StateKeys.Older(query.Owner, query.Key, version);
        return await state.GetAsync(at, token) is { } bytes
            && new VersionRef(query.Version).Matches(StoredValues.Version(bytes))
            ? Found(at, bytes)
            : null;
    }
}
