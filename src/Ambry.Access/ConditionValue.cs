namespace Ambry.Access;

/// <summary>The values of a condition key in a request. The default has none: the key is absent.</summary>
public readonly struct ConditionValue
{
    private readonly object? _value;

    private ConditionValue(object? value)
    {
        _value = value;
    }

    public int Count => _value is null ? 0 : _value is string ? 1 : ((string[])_value).Length;

    public string this[int index] => _value as string ?? ((string[])_value!)[index];

    public static implicit operator ConditionValue(string? value) => new(value);

    public static implicit operator ConditionValue(string[]? values) => new(values);

    public static implicit operator ConditionValue(bool value) => new(value ? "true" : "false");

    public static implicit operator ConditionValue(DateTimeOffset? time) =>
        new(time is { UtcDateTime: var utc } ? $"{utc:s}Z" : null);

    public override string ToString() => _value is string[] values ? string.Join(", ", values) : $"{_value}";
}
