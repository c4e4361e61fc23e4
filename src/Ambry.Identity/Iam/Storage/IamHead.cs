using System.Text.Json;

namespace Ambry.Identity.Iam.Storage;

/// <summary>
/// An account's latest transaction. A conditional write of this setting commits the transaction, and the setting is its
/// redo record until the next one. Immutable.
/// </summary>
/// <param name="Sequence">Counts the account's transactions from 1.</param>
/// <param name="Writes">The new entities by id; null for a removed one.</param>
/// <param name="Earlier">The ids that the preceding transactions wrote, newest first.</param>
internal sealed record IamHead(
    long Sequence, IReadOnlyDictionary<string, JsonElement?> Writes, IReadOnlyList<IReadOnlyList<string>> Earlier)
{
    /// <summary>About 1.5 KB. A process that has missed more reads the whole account.</summary>
    private const int EarlierIdsMax = 64;

    /// <summary>The state of an account without transactions.</summary>
    public static readonly IamHead None = new(0, new Dictionary<string, JsonElement?>(), []);

    public IamHead Next(IReadOnlyDictionary<string, JsonElement?> writes)
    {
        int count = 0;
        IEnumerable<IReadOnlyList<string>> earlier = Sequence == 0 ? [] : Earlier.Prepend([.. Writes.Keys]);
        return new IamHead(Sequence + 1, writes, [.. earlier.TakeWhile(ids => (count += ids.Count) <= EarlierIdsMax)]);
    }

    /// <summary>The ids written after a transaction and before this one; null if they are unknown.</summary>
    public IEnumerable<string>? FindMissed(long known) => known < Sequence && Sequence - 1 - known <= Earlier.Count
        ? Earlier.Take((int)(Sequence - 1 - known)).SelectMany(ids => ids).Distinct()
        : null;
}
