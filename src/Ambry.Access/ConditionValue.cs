namespace Ambry.Access;

/// <summary>The values of a condition key in a request. The default has none: the key is absent.</summary>
public readonly struct ConditionValue
{
    /// <summary>
    /// For an attribute that an earlier, authorized request has fixed, as CreateMultipartUpload does for its parts.
    /// A condition on it neither keeps an Allow from applying nor makes a Deny apply.
    /// </summary>
    public static readonly ConditionValue CheckedEarlier = new(new object());

    private readonly object? _value;

    private ConditionValue(object? value)
    {
        _value = value;
    }

    public int Count => _value is string ? 1 : (_value as string[])?.Length ?? 0;

    internal bool IsCheckedEarlier => ReferenceEquals(_value, CheckedEarlier._value);

    public string this[int index] => _value as string ?? ((string[])_value!)[index];

    public static implicit operator ConditionValue(string? value) => new(value);

    public static implicit operator ConditionValue(string[]? values) => new(values);

    public static implicit operator ConditionValue(bool value) => new(value ? "true" : "false");

    public static implicit operator ConditionValue(DateTimeOffset? time) =>
        new(time is { UtcDateTime: var utc } ? $"{utc:s}Z" : null);

    public override string ToString() => _value is string[] values ? string.Join(", ", values) : $"{_value}";
}
