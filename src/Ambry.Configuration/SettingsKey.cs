using System.Text.Json;

namespace Ambry.Configuration;

/// <summary>
/// One configuration key: its path, allowed values and meaning. Both the parser and docs/configuration.md use these
/// definitions, so they cannot diverge. Immutable.
/// </summary>
internal abstract class SettingsKey
{
    /// <summary>With a dot between an object and its member.</summary>
    public required string Name { get; init; }

    public required string Type { get; init; }

    /// <summary>The default in the file's syntax; null for an optional key without a default.</summary>
    public string? Default { get; init; }

    public required string Range { get; init; }

    public required string Meaning { get; init; }

    /// <summary>Parses a value; returns null and the error when it is invalid.</summary>
    public abstract object? Read(JsonElement element, out string fault);
}

/// <summary>A key whose value is a <typeparamref name="T"/>.</summary>
internal sealed class SettingsKey<T> : SettingsKey
    where T : notnull
{
    /// <summary>The value when the key is absent.</summary>
    public T? Absent { get; init; }

    public required SettingsParser<T> Parse { get; init; }

    public override object? Read(JsonElement element, out string fault) =>
        Parse(element, out T? value, out fault) ? value : null;
}

/// <summary>Returns false and the expected format for an invalid value.</summary>
internal delegate bool SettingsParser<T>(JsonElement element, out T? value, out string fault);
