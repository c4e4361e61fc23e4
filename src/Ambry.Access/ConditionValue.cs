namespace Ambry.Access;

/// <summary>The values of a condition key in a request. The default has none: the key is absent.</summary>
public readonly struct ConditionValue
{
    /// <summary>
    /// For an attribute that another decision judges, as that of CreateMultipartUpload does for its parts.
    /// A condition on it neither keeps an Allow from applying nor makes a Deny apply.
    /// </summary>
    public static readonly ConditionValue CheckedElsewhere = new(new object());

    private readonly object? _value;

    private ConditionValue(object? value)
    {
        _value = value;
    }

    public int Count => _value is string ? 1 : (_value as string[])?.Length ?? Attribute?.Named.Length ?? 0;

    internal bool IsCheckedElsewhere => ReferenceEquals(_value, CheckedElsewhere._value);

    internal AttributeValue? Attribute => _value as AttributeValue;

    public string this[int index] => _value as string ?? Attribute?.Named[index][0] ?? ((string[])_value!)[index];

    public static implicit operator ConditionValue(string? value) => new(value);

    public static implicit operator ConditionValue(string[]? values) => new(values);

    public static implicit operator ConditionValue(bool value) => new(value ? "true" : "false");

    public static implicit operator ConditionValue(DateTimeOffset? time) =>
        new(time is { UtcDateTime: var utc } ? $"{utc:s}Z" : null);

    public static ConditionValue Of(AttributeValue attribute) => new(attribute);

    public override string ToString() => _value is string[] values ? string.Join(", ", values) : $"{_value}";
}
