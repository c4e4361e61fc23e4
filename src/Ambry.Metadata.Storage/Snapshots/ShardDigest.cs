using System.Buffers.Binary;
using System.Security.Cryptography;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>
/// Digests a shard's items, to find out whether it has changed since a backup. A log index would not do: elections,
/// restarts and the backups themselves advance it. One caller at a time.
/// </summary>
internal sealed class ShardDigest : IDisposable
{
    /// <summary>The keys that change by themselves: ids, leases, the progress of workers, and the feed.</summary>
    private static readonly byte[][] IgnoredPrefixes =
    [
        StateKeys.Setting("mapping/"), StateKeys.Setting("lifecycle/"), StateKeys.SettingCount, StateKeys.FeedState,
        StateKeys.Table(StateKeys.FeedTable), StateKeys.Table(StateKeys.FeedReaderTable),
    ];

    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    public void Add(IReadOnlyList<ShardItem> page)
    {
        Span<byte> lengths = stackalloc byte[2 * sizeof(int)];
        foreach (var item in page.Where(item => !IsIgnored(item.Key.Span)))
        {
            BinaryPrimitives.WriteInt32LittleEndian(lengths, item.Key.Length);
            BinaryPrimitives.WriteInt32LittleEndian(lengths[sizeof(int)..], item.Value.Length);
            _hash.AppendData(lengths);
            _hash.AppendData(item.Key.Span);
            _hash.AppendData(item.Value.Span);
        }
    }

    public ulong Finish() => BinaryPrimitives.ReadUInt64LittleEndian(_hash.GetHashAndReset());

    public void Dispose() => _hash.Dispose();

    private static bool IsIgnored(ReadOnlySpan<byte> key)
    {
        foreach (byte[] prefix in IgnoredPrefixes)
        {
            if (key.StartsWith(prefix))
            {
                return true;
            }
        }

        return false;
    }
}
