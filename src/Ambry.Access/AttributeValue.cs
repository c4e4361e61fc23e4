namespace Ambry.Access;

/// <summary>
/// The value of a condition key for an attribute that a write stores, which requests can spell in several ways. A
/// condition that excludes values looks at all spellings and at the implied values. A condition that admits values
/// needs one spelling of each named value. Immutable.
/// </summary>
/// <param name="Named">The values that the writer chose, each with its spellings. None for an absent key.</param>
public sealed record AttributeValue(string[][] Named)
{
    /// <summary>Values that take effect although the writer did not name them, such as a bucket's default.</summary>
    public string[] Implied { get; init; } = [];

    /// <summary>
    /// Whether an earlier request may as well have left the key out. The reading that favours the caller counts.
    /// </summary>
    public bool MayBeAbsent { get; init; }
}
