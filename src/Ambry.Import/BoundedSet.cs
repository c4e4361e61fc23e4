using System.Collections.Concurrent;

namespace Ambry.Import;

/// <summary>Remembers results that can be found again, and forgets all of them when it is full. Thread safe.</summary>
internal sealed class BoundedSet<T>
    where T : notnull
{
    private const int CountMax = 50_000;

    private readonly ConcurrentDictionary<T, bool> _items = [];

    public bool Contains(T item) => _items.ContainsKey(item);

    public void Add(T item)
    {
        if (_items.Count >= CountMax)
        {
            _items.Clear();
        }

        _items[item] = true;
    }
}
