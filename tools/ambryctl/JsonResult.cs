using System.CommandLine;

namespace Ambry.Control;

/// <summary>
/// The `--json` output of verbs that have no JSON document of their own: one object with `ok` and the fields that the
/// verb set while it ran. Not thread safe.
/// </summary>
internal sealed class JsonResult
{
    private readonly OrderedDictionary<string, object> _fields = new(StringComparer.Ordinal) { ["ok"] = false };

    private readonly Option<bool> _option = new("--json")
    {
        Description = "Print the result as one JSON object; progress and messages go to standard error.",
    };

    public bool IsRequested { get; private set; }

    /// <summary>Adds `--json` to every verb of the tree that does not define it.</summary>
    public void AddOptionTo(Command command)
    {
        if (command.Action is not null && command.Options.All(option => option.Name != _option.Name))
        {
            command.Options.Add(_option);
        }

        foreach (Command verb in command.Subcommands)
        {
            AddOptionTo(verb);
        }
    }

    public void ReadOption(ParseResult parsed) =>
        IsRequested = parsed.Action == parsed.CommandResult.Command.Action && parsed.GetValue(_option);

    public void Set(string field, object value) => _fields[field] = value;

    /// <summary>Adds items to an array. Without items it only makes sure that the array exists.</summary>
    public void Append(string field, params IEnumerable<object> items)
    {
        _fields.TryAdd(field, new List<object>());
        ((List<object>)_fields[field]).AddRange(items);
    }

    public string ToJson(int exitCode)
    {
        Set("ok", exitCode == 0);
        return Formats.ToJson(_fields);
    }
}
