using System.Text.Json;
using Ambry.Protocol;

namespace Ambry.ClusterMap;

/// <summary>Collects a layout's faults; keeps the first hundred and counts the rest. Not thread safe.</summary>
/// <param name="file">Supplies line numbers; null for a layout that was built in memory.</param>
internal sealed class LayoutFaults(JsonFile? file = null)
{
    private const int MaxKept = 100;

    private readonly List<string> _kept = [];
    private readonly HashSet<string> _misspelt = new(StringComparer.Ordinal);
    private int _more;

    public bool Any => _kept.Count > 0;

    /// <summary>Reports an unknown key. The key that it resembles is then not reported as missing.</summary>
    public void AddUnknown(string parent, JsonProperty member, string[] known)
    {
        string? meant = _kept.Count < MaxKept ? Spelling.FindNearest(member.Name, known) : null;
        if (meant is not null)
        {
            _misspelt.Add($"{parent}.{meant}");
        }

        string advice = meant is null ? $"the keys are {string.Join(", ", known)}" : $"did you mean {meant}?";
        Add($"{parent}.{member.Name}", $"is not known here; {advice}", member.Value);
    }

    public void AddMissing(string path, string rule, JsonElement parent)
    {
        if (!_misspelt.Contains(path))
        {
            Add(path, $"is missing; it {rule}", parent);
        }
    }

    public void Add(string path, string message, JsonElement? at = null)
    {
        if (_kept.Count < MaxKept)
        {
            string line = file is not null && at is { } value ? $" (line {file.LineOf(value)})" : "";
            _kept.Add($"{path}: {message}{line}");
        }
        else
        {
            _more++;
        }
    }

    public IReadOnlyList<string> ToList() => _more == 0 ? [.. _kept] : [.. _kept, $"and {_more} more"];
}
