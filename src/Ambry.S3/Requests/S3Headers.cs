using System.Runtime.InteropServices;

namespace Ambry.S3.Requests;

/// <summary>Header fields in the order received; names are case-insensitive. Immutable once built.</summary>
/// <param name="capacity">The expected number of fields, if known.</param>
public sealed class S3Headers(int capacity = 0)
{
    private readonly List<KeyValuePair<string, string>> _fields = new(capacity);

    /// <summary>All fields, a repeated name once per line.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Fields => _fields;

    /// <summary>The value of a header, several lines joined with a comma; null when absent.</summary>
    public string? this[string name]
    {
        get
        {
            string? joined = null;
            foreach (var field in _fields)
            {
                if (string.Equals(field.Key, name, StringComparison.OrdinalIgnoreCase))
                {
                    joined = joined is null ? field.Value : $"{joined},{field.Value}";
                }
            }

            return joined;
        }
    }

    /// <summary>The fields, for iteration without allocating. Do not add fields while using the span.</summary>
    public ReadOnlySpan<KeyValuePair<string, string>> AsSpan() => CollectionsMarshal.AsSpan(_fields);

    public void Add(string name, string value) => _fields.Add(new KeyValuePair<string, string>(name, value));
}
