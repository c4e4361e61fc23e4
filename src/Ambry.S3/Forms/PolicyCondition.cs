using System.Globalization;
using System.Text.Json;
using Ambry.S3.Errors;

namespace Ambry.S3.Forms;

/// <summary>One policy condition, on a field's value or on the file size. Immutable.</summary>
/// <param name="Text">The condition in the long notation, for error messages.</param>
/// <param name="Field">Null when the condition is not on a field.</param>
/// <param name="Value">The value or its prefix; null when the condition is unsatisfiable.</param>
internal sealed record PolicyCondition(string Text, string? Field, string? Value)
{
    private const string Equal = "eq";
    private const string StartsWith = "starts-with";
    private const string LengthRange = "content-length-range";

    public bool IsPrefix { get; private init; }

    /// <summary>The allowed file sizes; null for other kinds of condition.</summary>
    public FileSizes? Sizes { get; private init; }

    /// <exception cref="S3Exception">InvalidPolicyDocument, with the fault.</exception>
    public static PolicyCondition Read(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Object => ReadSimple(element),
        JsonValueKind.Array => ReadList([.. element.EnumerateArray()]),
        _ => throw FormErrors.InvalidPolicy("Invalid condition test: must be a List or Object."),
    };

    public bool IsOf(string field) => string.Equals(Field, field, StringComparison.OrdinalIgnoreCase);

    /// <param name="value">Null when the field is absent, which fails every condition on it.</param>
    public bool Holds(string? value)
    {
        if (Sizes is not null)
        {
            return true;
        }

        if (value is null || Value is null)
        {
            return false;
        }

        // The value may list several comma-separated types; each must have the prefix.
        return !IsPrefix ? value == Value
            : IsOf("Content-Type")
                ? Array.TrueForAll(value.Split(',', StringSplitOptions.TrimEntries), BeginsRight)
                : BeginsRight(value);
    }

    private bool BeginsRight(string value) => value.StartsWith(Value!, StringComparison.Ordinal);

    private static PolicyCondition ReadSimple(JsonElement element)
    {
        JsonProperty[] members = [.. element.EnumerateObject()];
        if (members.Length != 1)
        {
            throw FormErrors.InvalidPolicy(
                "Invalid Simple-Condition: Simple-Conditions must have exactly one property specified.");
        }

        var (name, value) = (members[0].Name, members[0].Value);
        return value.ValueKind == JsonValueKind.String
            ? new PolicyCondition($"[\"eq\", \"${name}\", {value.GetRawText()}]", name, value.GetString())
            : throw FormErrors.InvalidPolicy("Invalid Simple-Condition: value must be a string.");
    }

    private static PolicyCondition ReadList(JsonElement[] items)
    {
        if (items.Length == 0 || items[0].ValueKind != JsonValueKind.String)
        {
            throw FormErrors.InvalidPolicy("Invalid Condition: missing operation identifier.");
        }

        var operation = items[0].GetString()!;
        var known = operation.ToLowerInvariant();
        if (known is not (Equal or StartsWith or LengthRange))
        {
            throw FormErrors.InvalidPolicy($"Invalid Condition: unknown operation '{operation}'.");
        }

        if (items.Length != 3)
        {
            throw FormErrors.InvalidPolicy($"Invalid {operation}: wrong number of arguments.");
        }

        var text = $"[{string.Join(", ", items.Select(item => item.GetRawText()))}]";
        if (known == LengthRange)
        {
            return ReadLengths(text, items[1], items[2]);
        }

        if (items[1].ValueKind != JsonValueKind.String || items[2].ValueKind != JsonValueKind.String)
        {
            throw FormErrors.InvalidPolicy("Invalid JSON.");
        }

        // A name without the dollar sign matches no field.
        var field = items[1].GetString()!;
        return field.StartsWith('$')
            ? new PolicyCondition(text, field[1..], items[2].GetString()) { IsPrefix = known == StartsWith }
            : new PolicyCondition(text, null, null);
    }

    private static PolicyCondition ReadLengths(string text, JsonElement least, JsonElement most)
    {
        var sizes = new FileSizes(ReadLength(least), ReadLength(most));
        return sizes is { LeastBytes: >= 0, MostBytes: >= 0 }
            ? new PolicyCondition(text, null, null) { Sizes = sizes }
            : new PolicyCondition(text, null, null);
    }

    // AWS also accepts a quoted length, and fails the condition if that is not numeric. A number must be an integer.
    private static long ReadLength(JsonElement element)
    {
        if (element.ValueKind == JsonValueKind.String)
        {
            return long.TryParse(element.GetString(), NumberStyles.None, CultureInfo.InvariantCulture, out var length)
                ? length
                : -1;
        }

        return element.ValueKind == JsonValueKind.Number && element.TryGetInt64(out var number) && number >= 0
            ? number
            : throw FormErrors.InvalidPolicy("Invalid JSON.");
    }
}
