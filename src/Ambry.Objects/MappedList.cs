using System.Collections;

namespace Ambry.Objects;

/// <summary>A view of a list that maps each item on access. Immutable if the list is.</summary>
internal sealed class MappedList<TFrom, TTo>(IReadOnlyList<TFrom> source, Func<TFrom, TTo> map) : IReadOnlyList<TTo>
{
    public int Count => source.Count;

    public TTo this[int index] => map(source[index]);

    public IEnumerator<TTo> GetEnumerator() => source.Select(map).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
