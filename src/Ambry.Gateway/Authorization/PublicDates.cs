using Ambry.Access.Policies;

namespace Ambry.Gateway.Authorization;

/// <summary>Since when a bucket's keys are public. Undo does not publish what was removed before. Immutable.</summary>
/// <param name="Since">When the policy last opened further keys; null if release 0.4.0 has stored it.</param>
/// <param name="Earlier">The prefixes that have been open for longer.</param>
internal sealed record PublicDates(DateTimeOffset? Since, IReadOnlyDictionary<string, DateTimeOffset> Earlier)
{
    public static PublicDates From(DateTimeOffset? since) => new(since, new Dictionary<string, DateTimeOffset>());

    public DateTimeOffset? Of(string key) => Earlier
        .Where(pair => key.StartsWith(pair.Key, StringComparison.Ordinal))
        .Min(pair => (DateTimeOffset?)pair.Value) ?? Since;

    /// <summary>Returns the dates after a change of the policy.</summary>
    public PublicDates Change(PublicReads before, PublicReads after, DateTimeOffset at)
    {
        if (after.DeniesLessThan(before))
        {
            return From(at);
        }

        // A prefix keeps its date while both policies open all of it.
        bool isWider = after.AllowsMoreThan(before);
        IEnumerable<string> lasting = Earlier.Keys.Concat(isWider ? [.. before.Certain, .. after.Certain] : [])
            .Distinct().Where(prefix => Opens(before, prefix) && Opens(after, prefix));
        return new(isWider ? at : Since, lasting.ToDictionary(one => one, one => Of(one) ?? DateTimeOffset.UnixEpoch));
    }

    private static bool Opens(PublicReads reads, string prefix) =>
        reads.Certain.Any(open => prefix.StartsWith(open, StringComparison.Ordinal));
}
