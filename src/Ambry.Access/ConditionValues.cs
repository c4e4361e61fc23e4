using System.Collections.Immutable;
using System.Net;
using Ambry.Access.Policies;

namespace Ambry.Access;

/// <summary>A fixed set of condition keys, whose names ignore case. Immutable.</summary>
public sealed class ConditionValues : IRequestContext
{
    public static readonly ConditionValues Empty =
        new(ImmutableDictionary.Create<string, string[]>(StringComparer.OrdinalIgnoreCase));

    private readonly ImmutableDictionary<string, string[]> _values;

    private ConditionValues(ImmutableDictionary<string, string[]> values, Forwarding? forwarding = null)
    {
        (_values, Forwarding) = (values, forwarding);
    }

    public Forwarding? Forwarding { get; }

    /// <summary>The keys that every request has.</summary>
    public static ConditionValues OfConnection(DateTimeOffset now, IPAddress? address, bool isSecure) => Empty
        .With("aws:CurrentTime", $"{now.UtcDateTime:s}Z")
        .With("aws:EpochTime", $"{now.ToUnixTimeSeconds()}")
        .With("aws:SourceIp", address is null ? [] : [AddressRanges.Unmap(address).ToString()])
        .With("aws:SecureTransport", isSecure ? "true" : "false");

    /// <summary>Sets a key. Without values the key is absent.</summary>
    public ConditionValues With(string key, params string[] values) => new(_values.SetItem(key, values), Forwarding);

    public ConditionValues With(Forwarding? forwarding) => new(_values, forwarding);

    internal long Measure() =>
        _values.IsEmpty ? 0 : _values.Sum(pair => 80 + HeapSize.Of(pair.Key) + HeapSize.Of(pair.Value, HeapSize.Of));

    public ConditionValue Find(ConditionKey key) =>
        !_values.IsEmpty && _values.TryGetValue(key.Text, out var values) ? values : null;
}
