using System.Collections.Concurrent;

namespace Ambry.Identity.Accounts;

/// <summary>
/// A cache that is bounded in bytes. It starts over when it is full, which spares every hit the bookkeeping of an LRU
/// list. Thread safe: <c>_gate</c> guards additions.
/// </summary>
internal sealed class WeighedCache<T>(long bytesMax, int countMax = int.MaxValue)
    where T : class
{
    private readonly ConcurrentDictionary<string, (T Value, long Bytes)> _entries = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private long _bytes;

    public int Count => _entries.Count;

    public T? Find(string key) => _entries.TryGetValue(key, out var entry) ? entry.Value : null;

    public T Set(string key, T value, long bytes)
    {
        lock (_gate)
        {
            bool isKnown = _entries.TryGetValue(key, out var old);
            _bytes += bytes - old.Bytes;
            if (_bytes > bytesMax || (!isKnown && Count >= countMax))
            {
                _entries.Clear();
                _bytes = bytes;
            }

            _entries[key] = (value, bytes);
            return value;
        }
    }
}
