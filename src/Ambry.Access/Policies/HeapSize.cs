namespace Ambry.Access.Policies;

/// <summary>
/// Sizes on a 64-bit heap. Each part of a policy adds the size of its own fields; a test compares the sum with the
/// objects that a policy really holds.
/// </summary>
internal static class HeapSize
{
    public static long Of(string? text) => string.IsNullOrEmpty(text) ? 0 : 30 + (2L * text.Length);

    public static long Of(ConditionKey? key) => key is null ? 0 : 56 + Of(key.Text) + Of(key.Name) + Of(key.Tag);

    /// <summary>An array of references, with its items.</summary>
    public static long Of<T>(IEnumerable<T> items, Func<T, long> measure) => 24 + items.Sum(item => 8 + measure(item));
}
