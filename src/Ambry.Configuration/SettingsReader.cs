using System.Text.Json;
using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Configuration;

/// <summary>
/// Collects a configuration file's values and all its errors in one pass: values out of range, duplicate keys and
/// unknown keys. A misspelt key must not silently fall back to a default. Not thread safe.
/// </summary>
internal sealed class SettingsReader
{
    private readonly Dictionary<string, object> _values = new(StringComparer.Ordinal);
    private readonly List<string> _faults = [];

    // Set when the file cannot be parsed; key errors are then not reported.
    private string? _unreadable;

    private readonly HashSet<string> _present = new(StringComparer.Ordinal);
    private readonly HashSet<string> _refused = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _lines = new(StringComparer.Ordinal);

    private SettingsReader()
    {
    }

    /// <summary>The errors, each with its key.</summary>
    public IReadOnlyList<string> Faults => _unreadable is null ? _faults : [_unreadable];

    public static SettingsReader Read(ReadOnlyMemory<byte> utf8Json, IReadOnlyList<SettingsKey> known)
    {
        var reader = new SettingsReader();
        using JsonFile? file = JsonFile.Parse(utf8Json, out string fault);
        if (file is { Root.ValueKind: JsonValueKind.Object })
        {
            reader.ReadObject(file, file.Root, "", known.ToDictionary(key => key.Name, StringComparer.Ordinal));
        }
        else
        {
            reader._unreadable = file is null ? $"the file {fault}" : "the file must hold one object";
        }

        return reader;
    }

    /// <summary>Whether the file has the key or one of its members, valid or not.</summary>
    public bool Has(string name) => _present.Any(key => IsWithin(key, name));

    /// <summary>
    /// Whether the key, or the object around it, was reported as missing, misspelt or invalid. Checks that depend on
    /// such a key are skipped, so that one mistake gives one error.
    /// </summary>
    public bool IsRefused(string name) => _refused.Any(key => IsWithin(name, key));

    /// <summary>The value that the file gives to a key; null when it gives none.</summary>
    public object? Find(SettingsKey key) => _values.GetValueOrDefault(key.Name);

    /// <summary>The value, or the default for an absent key.</summary>
    public T? Get<T>(SettingsKey<T> key)
        where T : notnull => _values.TryGetValue(key.Name, out object? value) ? (T)value : key.Absent;

    /// <summary>The value of a required key. If absent, records an error and returns the type's default.</summary>
    public T? Require<T>(SettingsKey<T> key, string why)
        where T : notnull
    {
        if (!Has(key.Name) && !IsRefused(key.Name))
        {
            Refuse(key.Name, $"is missing: {why}");
        }

        return Get(key);
    }

    public void AddFault(string key, string fault) =>
        _faults.Add(_lines.TryGetValue(key, out int line) ? $"{key}: {fault} (line {line})" : $"{key}: {fault}");

    /// <param name="faults">Each with its key.</param>
    public void AddFaults(IEnumerable<string> faults) => _faults.AddRange(faults);

    private static bool IsWithin(string key, string group) =>
        key == group || key.StartsWith(group + ".", StringComparison.Ordinal);

    private void Refuse(string key, string fault)
    {
        _refused.Add(key);
        AddFault(key, fault);
    }

    /// <summary>Suggests a similar key of the same object, else the same key in another object.</summary>
    private void RefuseUnknown(string prefix, string name, ICollection<string> known)
    {
        IEnumerable<string> siblings = known
            .Where(key => key.StartsWith(prefix, StringComparison.Ordinal))
            .Select(key => key[prefix.Length..])
            .SelectMany(key => (string[])[key.Split('.')[0], key]);
        string? meant = Spelling.FindNearest(name, siblings) is { } sibling
            ? prefix + sibling
            : known.FirstOrDefault(key => key.Split('.')[^1] == name);
        if (meant is not null)
        {
            _refused.Add(meant);
        }

        AddFault(prefix + name, meant is null ? "is not a known key" : $"is not a known key; did you mean {meant}?");
    }

    private void ReadObject(JsonFile file, JsonElement element, string prefix, Dictionary<string, SettingsKey> known)
    {
        foreach (JsonProperty member in element.EnumerateObject())
        {
            string name = prefix + member.Name;
            _lines[name] = file.LineOf(member.Value);
            if (!_present.Add(name))
            {
                AddFault(name, "is given twice");
            }
            else if (known.TryGetValue(name, out SettingsKey? key))
            {
                ReadValue(key, member.Value);
            }
            else if (known.Keys.Any(k => k.StartsWith(name + ".", StringComparison.Ordinal)))
            {
                ReadGroup(file, member.Value, name, known);
            }
            else
            {
                RefuseUnknown(prefix, member.Name, known.Keys);
            }
        }
    }

    private void ReadGroup(JsonFile file, JsonElement element, string name, Dictionary<string, SettingsKey> known)
    {
        if (element.ValueKind == JsonValueKind.Object)
        {
            ReadObject(file, element, name + ".", known);
        }
        else if (element.ValueKind == JsonValueKind.Null)
        {
            _present.Remove(name);
        }
        else
        {
            var members = known.Keys.Where(key => IsWithin(key, name)).Select(key => key[(name.Length + 1)..]);
            Refuse(name, $"must be an object; its keys are {string.Join(", ", members)}");
        }
    }

    private void ReadValue(SettingsKey key, JsonElement element)
    {
        if (element.ValueKind == JsonValueKind.Null)
        {
            // Null counts as absent, so that a template can list every key.
            _present.Remove(key.Name);
        }
        else if (key.Read(element, out string fault) is { } value)
        {
            _values.Add(key.Name, value);
        }
        else
        {
            Refuse(key.Name, SettingsReport.IsSecret(key) ? fault : fault.TrimEnd('.') + JsonFile.Quote(element));
        }
    }
}
