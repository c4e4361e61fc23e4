using System.Text.Json;
using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Configuration;

/// <summary>
/// The layer of the configuration file. Reports duplicate and unknown keys: a misspelt key must not silently fall back
/// to a default. Not thread safe.
/// </summary>
internal sealed class SettingsFile(SettingsReader settings, JsonFile file, string folder)
{
    private readonly Dictionary<string, SettingsKey> _known = ServerSettings.All.ToDictionary(key => key.Name);
    private readonly HashSet<string> _seen = [];

    /// <param name="folder">The file's folder, the base of relative paths.</param>
    public static void Read(SettingsReader settings, ReadOnlyMemory<byte> json, string folder)
    {
        using JsonFile? file = JsonFile.Parse(json, out string fault);
        if (file is { Root.ValueKind: JsonValueKind.Object })
        {
            new SettingsFile(settings, file, folder).ReadObject(file.Root, "");
        }
        else
        {
            settings.RefuseFile(file is null ? fault : "must hold one object");
        }
    }

    private void ReadObject(JsonElement element, string prefix)
    {
        foreach (JsonProperty member in element.EnumerateObject())
        {
            string name = prefix + member.Name;
            var origin = new SettingsOrigin(SettingsLayer.File, $"line {file.LineOf(member.Value)}", folder);
            string[] keys = [.. _known.Keys.Where(key => SettingsKey.IsWithin(key, name))];
            if (!_seen.Add(name))
            {
                settings.AddFault(name, "is given twice", origin);
            }
            else if (keys.Length == 0)
            {
                settings.Note(name, origin);
                RefuseUnknown(prefix, member.Name);
            }
            else if (member.Value.ValueKind == JsonValueKind.Null)
            {
                // Null counts as absent, so that a template can list every key.
                _seen.Remove(name);
            }
            else if (_known.TryGetValue(name, out SettingsKey? key))
            {
                settings.Read(key, member.Value, origin);
            }
            else
            {
                settings.Note(name, origin);
                ReadGroup(member.Value, name, keys);
            }
        }
    }

    private void ReadGroup(JsonElement element, string name, string[] keys)
    {
        if (element.ValueKind == JsonValueKind.Object)
        {
            ReadObject(element, name + ".");
        }
        else
        {
            string members = string.Join(", ", keys.Select(key => key[(name.Length + 1)..]));
            settings.Refuse(name, $"must be an object; its keys are {members}");
        }
    }

    /// <summary>Suggests a similar key of the same object, else the same key in another object.</summary>
    private void RefuseUnknown(string prefix, string name)
    {
        IEnumerable<string> siblings = _known.Keys
            .Where(key => key.StartsWith(prefix, StringComparison.Ordinal))
            .Select(key => key[prefix.Length..])
            .SelectMany(key => (string[])[key.Split('.')[0], key]);
        string? meant = Spelling.FindNearest(name, siblings) is { } sibling
            ? prefix + sibling
            : _known.Keys.FirstOrDefault(key => key.Split('.')[^1] == name);
        if (meant is not null)
        {
            settings.SkipChecksOf(meant);
        }

        settings.AddFault(
            prefix + name, meant is null ? "is not a known key" : $"is not a known key; did you mean {meant}?");
    }
}
