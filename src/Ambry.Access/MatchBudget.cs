namespace Ambry.Access;

/// <summary>
/// The work that all decisions of one request may spend on matching policies. The limits on patterns, values and keys
/// multiply, so only a count of the work bounds it. A step is about a nanosecond; `bench policies` checks the weights.
/// A match that the budget ends has no valid result, and its decision is a denial. Not thread safe.
/// </summary>
public sealed class MatchBudget
{
    public const long StepsMax = 20_000_000;

    /// <summary>Vector instructions compare at least this many characters in one step.</summary>
    internal const int CharactersPerStep = 8;

    /// <summary>More than all policies that can apply to one caller.</summary>
    private const long CompiledLengthMax = 8 * 1024 * 1024;

    private long _compiledLength;

    public long StepsSpent { get; private set; }

    public bool IsExceeded => StepsSpent > StepsMax;

    internal bool TrySpend(long steps) => (StepsSpent += steps) <= StepsMax;

    /// <summary>
    /// Compiling costs no steps, so that a decision does not depend on the cache. Only a request with many decisions,
    /// whose policies evict each other again and again, loses its budget here.
    /// </summary>
    internal void NoteCompiled(int textLength) =>
        StepsSpent += (_compiledLength += textLength) > CompiledLengthMax ? StepsMax + 1 : 0;
}
