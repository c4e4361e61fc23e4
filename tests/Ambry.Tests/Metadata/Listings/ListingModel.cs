using Ambry.Metadata;
using Ambry.Metadata.Listings;
using Ambry.Metadata.State;

namespace Ambry.Tests.Metadata.Listings;

/// <summary>Names with versions, dealt to shards, and what a listing of them must say, by a walk over all.</summary>
internal sealed class ListingModel
{
    private const byte Alphabet = 4;
    private static readonly byte[] Letters = [0x00, (byte)'/', (byte)'a', 0xFF];

    private readonly Random _random;
    private readonly SortedDictionary<byte[], Name> _names =
        new(Comparer<byte[]>.Create((left, right) => left.AsSpan().SequenceCompareTo(right)));

    public ListingModel(Random random, int shards)
    {
        _random = random;
        Shards = [.. Enumerable.Range(0, shards).Select(i => new PagedShard(i, new Random(random.Next())))];
    }

    public static BucketId Bucket => new(7);

    public List<PagedShard> Shards { get; }

    public void Fill(int names)
    {
        for (int i = 0; i < names; i++)
        {
            byte[] bytes = RandomBytes(1, 12);
            if (_names.ContainsKey(bytes))
            {
                continue;
            }

            // Now and then a long run of older versions, and names that are not there any more.
            int older = _random.Next(6) == 0 ? _random.Next(1, 9) : 0;
            var name = new Name(_random.Next(5) == 0, older);
            _names.Add(bytes, name);
            var shard = Shards[_random.Next(Shards.Count)];
            var key = new ObjectKey(bytes);
            shard.Set(StateKeys.Object(Bucket, key), Value(name.IsHidden, older + 1));
            for (int version = 1; version <= older; version++)
            {
                shard.Set(StateKeys.Older(Bucket, key, (ulong)version), Value(_random.Next(2) == 0, version));
            }
        }

        // Neighbours that no listing of the bucket may show.
        Shards[0].Set(StateKeys.Object(new BucketId(6), new ObjectKey("a"u8.ToArray())), Value(false, 1));
        Shards[0].Set(StateKeys.Object(new BucketId(8), new ObjectKey("a"u8.ToArray())), Value(false, 1));
    }

    public ListRange RandomRange()
    {
        byte[] prefix = _random.Next(2) == 0 ? [] : RandomBytes(1, 4);
        byte[] delimiter = _random.Next(3) switch
        {
            0 => [],
            1 => "/"u8.ToArray(),
            _ => RandomBytes(1, 3),
        };
        return new ListRange(
            StateKeys.ObjectTable, Bucket, prefix, delimiter, RandomMarker(), WithVersions: _random.Next(3) == 0);
    }

    /// <summary>What is listed: each name as often as it shows, each common prefix once.</summary>
    public List<(string Name, bool IsPrefix)> Expected(ListRange range)
    {
        var listed = new List<(string, bool)>();
        byte[] after = range.After.ToArray();
        foreach (var (bytes, name) in _names)
        {
            bool isBehind = (RolledUp(bytes, range) ?? bytes).AsSpan().SequenceCompareTo(after) > 0;
            int shown = range.WithVersions ? 1 + name.Older : name.IsHidden ? 0 : 1;
            if (!isBehind || shown == 0 || !bytes.AsSpan().StartsWith(range.Prefix.Span))
            {
                continue;
            }

            if (RolledUp(bytes, range) is { } prefix)
            {
                var item = (Convert.ToHexString(prefix), true);
                if (!listed.Contains(item))
                {
                    listed.Add(item);
                }

                continue;
            }

            listed.AddRange(Enumerable.Repeat((Convert.ToHexString(bytes), false), shown));
        }

        return listed;
    }

    private static byte[]? RolledUp(byte[] name, ListRange range)
    {
        if (range.Delimiter.IsEmpty)
        {
            return null;
        }

        for (int at = range.Prefix.Length; at + range.Delimiter.Length <= name.Length; at++)
        {
            if (name.AsSpan(at).StartsWith(range.Delimiter.Span))
            {
                return name[..(at + range.Delimiter.Length)];
            }
        }

        return null;
    }

    /// <summary>As much of an entry as a listing looks at.</summary>
    private static byte[] Value(bool isMarker, int version) =>
        [2, (byte)(isMarker ? VersionKind.DeleteMarker : VersionKind.Object), (byte)version];

    private byte[] RandomMarker() => _random.Next(3) switch
    {
        0 => [],
        1 when _names.Count > 0 => _names.Keys.ElementAt(_random.Next(_names.Count)),
        _ => RandomBytes(1, 6),
    };

    private byte[] RandomBytes(int least, int most)
    {
        byte[] bytes = new byte[_random.Next(least, most)];
        for (int i = 0; i < bytes.Length; i++)
        {
            bytes[i] = Letters[_random.Next(Alphabet)];
        }

        return bytes;
    }

    private readonly record struct Name(bool IsHidden, int Older);
}
