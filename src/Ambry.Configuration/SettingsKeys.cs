using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Reflection;
using System.Text.Json;
using Ambry.Access;
using Ambry.ClusterMap;

namespace Ambry.Configuration;

/// <summary>Creates configuration keys for each value type. Pure.</summary>
internal static class SettingsKeys
{
    /// <summary>The keys in the public fields of some types, in the order of their declaration.</summary>
    public static IReadOnlyList<SettingsKey> DeclaredIn(params Type[] types) =>
    [
        .. types
            .SelectMany(type => type.GetFields(BindingFlags.Public | BindingFlags.Static).OrderBy(f => f.MetadataToken))
            .Select(declared => declared.GetValue(null))
            .OfType<SettingsKey>(),
    ];

    /// <summary>A key that only code sets: no file, variable or flag has it.</summary>
    public static SettingsKey<T> Unlisted<T>(string name, T? absent)
        where T : notnull => new()
        {
            Name = name,
            Type = "",
            Range = "",
            Meaning = "",
            Absent = absent,
            Parse = (JsonElement _, out T? _, out string _) => throw new UnreachableException(),
        };

    public static SettingsKey<string> Text(string name, string? absent, string range, string meaning) => new()
    {
        Name = name,
        Type = "text",
        Default = absent is null ? null : Quote(absent),
        Range = range,
        Meaning = meaning,
        Absent = absent,
        Parse = ReadText,
    };

    public static SettingsKey<ListenAddress> Address(string name, string meaning) => new()
    {
        Name = name,
        Type = "HOST:PORT",
        Range = "an IP address, `localhost` or `*`, and a port",
        Meaning = meaning,
        Parse = ReadAddress,
    };

    public static SettingsKey<int> Number(string name, int? absent, int least, int? most, string meaning) => new()
    {
        Name = name,
        Type = "number",
        Default = absent?.ToString(CultureInfo.InvariantCulture),
        Range = most is null ? $"at least {least}" : $"{least} to {most}",
        Meaning = meaning,
        Absent = absent ?? 0,
        Parse = (JsonElement element, out int value, out string fault) =>
        {
            int max = most ?? int.MaxValue;
            bool isValid = JsonFile.TryGetInteger(element, out long number) && number >= least && number <= max;
            value = isValid ? (int)number : 0;
            fault = $"must be a whole number from {least} to {max}";
            return isValid;
        },
    };

    public static SettingsKey<bool> Switch(string name, bool absent, string meaning) => new()
    {
        Name = name,
        Type = "true or false",
        Default = absent ? "true" : "false",
        Range = "",
        Meaning = meaning,
        Absent = absent,
        Parse = (JsonElement element, out bool value, out string fault) =>
        {
            value = element.ValueKind == JsonValueKind.True;
            fault = "must be true or false";
            return element.ValueKind is JsonValueKind.True or JsonValueKind.False;
        },
    };

    public static SettingsKey<long> Bytes(
        string name, string absent, string least, string? most, string meaning)
    {
        Quantity.TryParseBytes(absent, out long value);
        Quantity.TryParseBytes(least, out long min);
        long max = most is not null && Quantity.TryParseBytes(most, out long limit) ? limit : long.MaxValue;
        string range = most is null ? $"at least {least}" : $"{least} to {most}";
        return new SettingsKey<long>
        {
            Name = name,
            Type = "bytes",
            Default = Quote(absent),
            Range = range,
            Meaning = meaning,
            Absent = value,
            FlagFault = text => Quantity.TryParseBytes(text, out _)
                ? $"must be between {min} and {max} bytes"
                : "not a number of bytes, such as 64MiB",
            Parse = (JsonElement element, out long bytes, out string fault) =>
            {
                bytes = 0;
                fault = $"must be a number of bytes such as \"64MiB\", {range}";
                bool isNumber = element.ValueKind == JsonValueKind.Number
                    ? JsonFile.TryGetInteger(element, out bytes)
                    : element.ValueKind == JsonValueKind.String
                        && Quantity.TryParseBytes(element.GetString()!, out bytes);
                return isNumber && bytes >= min && bytes <= max;
            },
        };
    }

    /// <param name="absent">Null for a bound that is off by default: <see cref="TimeSpan.MaxValue"/>.</param>
    public static SettingsKey<TimeSpan> Duration(string name, string? absent, string least, string most, string meaning)
    {
        Quantity.TryParseDuration(absent ?? least, out TimeSpan value);
        Quantity.TryParseDuration(least, out TimeSpan min);
        Quantity.TryParseDuration(most, out TimeSpan max);
        return new SettingsKey<TimeSpan>
        {
            Name = name,
            Type = "duration",
            Default = absent is null ? null : Quote(absent),
            Range = $"{least} to {most}",
            Meaning = meaning,
            Absent = absent is null ? TimeSpan.MaxValue : value,
            Parse = (JsonElement element, out TimeSpan duration, out string fault) =>
            {
                duration = default;
                fault = $"must be a duration such as \"30s\", {least} to {most}";
                return element.ValueKind == JsonValueKind.String
                    && Quantity.TryParseDuration(element.GetString()!, out duration)
                    && duration >= min && duration <= max;
            },
        };
    }

    public static SettingsKey<T> Choice<T>(string name, T absent, string meaning)
        where T : struct, Enum => new()
        {
            Name = name,
            Type = "word",
            Default = Quote(ToName(absent)),
            Range = Choices<T>(),
            Meaning = meaning,
            Absent = absent,
            Parse = (JsonElement element, out T value, out string fault) =>
            {
                fault = $"must be one of {Choices<T>()}";
                return TryChoice(element, out value);
            },
        };

    public static SettingsKey<IReadOnlyList<T>> ChoiceList<T>(string name, string meaning)
        where T : struct, Enum => new()
        {
            Name = name,
            Type = "list of words",
            Range = Choices<T>(),
            Meaning = meaning,
            Absent = [],
            Parse = (JsonElement element, out IReadOnlyList<T>? value, out string fault) =>
            {
                fault = $"must be a list of one or more of {Choices<T>()}";
                return TryList(element, TryChoice, out value) && value!.Distinct().Count() == value!.Count
                    && value.Count > 0;
            },
        };

    public static SettingsKey<IReadOnlyList<string>> TextList(string name, string range, string meaning) => new()
    {
        Name = name,
        Type = "list of texts",
        Default = "[]",
        Range = range,
        Meaning = meaning,
        Absent = [],
        Parse = (JsonElement element, out IReadOnlyList<string>? value, out string fault) =>
        {
            fault = "must be a list of texts";
            return TryList(element, TryText, out value);
        },
    };

    public static SettingsKey<IReadOnlyList<IPNetwork>> Networks(string name, string meaning) => new()
    {
        Name = name,
        Type = "list of texts",
        Default = "[]",
        Range = "addresses or CIDR ranges",
        Meaning = meaning,
        Absent = [],
        Parse = (JsonElement element, out IReadOnlyList<IPNetwork>? value, out string fault) =>
        {
            fault = "must be a list of addresses or ranges, such as 10.0.0.0/8";
            return TryList(
                element,
                (JsonElement item, out IPNetwork range) => AddressRanges.TryParse($"{item}", out range),
                out value);
        },
    };

    public static bool TryText(JsonElement element, out string value)
    {
        value = element.ValueKind == JsonValueKind.String ? element.GetString()! : "";
        return value.Length > 0;
    }

    /// <summary>Parses a possibly empty list whose items must all be valid.</summary>
    public static bool TryList<T>(JsonElement element, TryRead<T> tryRead, out IReadOnlyList<T>? items)
    {
        items = null;
        if (element.ValueKind != JsonValueKind.Array)
        {
            return false;
        }

        var read = new List<T>();
        foreach (JsonElement item in element.EnumerateArray())
        {
            if (!tryRead(item, out T value))
            {
                return false;
            }

            read.Add(value);
        }

        items = read;
        return true;
    }

    private static bool ReadText(JsonElement element, out string? value, out string fault)
    {
        fault = "must be a text of one or more characters";
        return TryText(element, out value);
    }

    private static bool ReadAddress(JsonElement element, out ListenAddress? value, out string fault)
    {
        value = null;
        fault = "must be \"HOST:PORT\"";
        return TryText(element, out string text) && ListenAddress.TryParse(text, out value, out fault);
    }

    private static bool TryChoice<T>(JsonElement element, out T value)
        where T : struct, Enum
    {
        value = default;
        if (element.ValueKind != JsonValueKind.String)
        {
            return false;
        }

        foreach (T known in Enum.GetValues<T>())
        {
            if (element.GetString()!.Trim().Equals(ToName(known), StringComparison.OrdinalIgnoreCase))
            {
                value = known;
                return true;
            }
        }

        return false;
    }

    private static string Choices<T>()
        where T : struct, Enum => string.Join(", ", Enum.GetValues<T>().Select(ToName));

    private static string ToName<T>(T value)
        where T : struct, Enum
    {
        string name = value.ToString();
        return char.ToLowerInvariant(name[0]) + name[1..];
    }

    private static string Quote(string text) => $"\"{text}\"";
}

/// <summary>False when the element is invalid.</summary>
internal delegate bool TryRead<T>(JsonElement element, out T value);
