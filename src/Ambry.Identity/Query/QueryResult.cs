using System.Collections;

namespace Ambry.Identity.Query;

/// <summary>
/// The elements of a response in order. A value is a string, bool, int, long, DateTimeOffset, another result, or a
/// sequence of those, which becomes a list of members. Not thread safe.
/// </summary>
internal sealed class QueryResult : IEnumerable<(string Name, object Value)>
{
    private readonly List<(string Name, object Value)> _elements = [];

    /// <summary>Leaves out a null value.</summary>
    public void Add(string name, object? value)
    {
        if (value is not null)
        {
            _elements.Add((name, value));
        }
    }

    public IEnumerator<(string Name, object Value)> GetEnumerator() => _elements.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
