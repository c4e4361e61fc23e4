namespace Ambry.Objects.Losses;

/// <summary>
/// The automatic check of keys against their content. Layout: docs/formats.md, "Metadata: background work". Immutable.
/// </summary>
public sealed record KeyCheckState
{
    /// <summary>The pass that follows the running one; null if none is needed.</summary>
    public KeyCheckCause? Due { get; init; }

    /// <summary>Null between passes.</summary>
    public KeyCheckPass? Running { get; init; }

    /// <summary>Null before the first pass has ended.</summary>
    public KeyCheckResult? Last { get; init; }

    /// <summary>The metadata store's epoch when a pass was last requested for it.</summary>
    public string? Epoch { get; init; }

    /// <summary>The cause of an unfinished check; an urgent one if there is one.</summary>
    public KeyCheckCause? FindCause() => Due is { IsUrgent: true } ? Due : Running?.Cause ?? Due;

    /// <summary>The lost keys that did not fit into the list.</summary>
    public long CountUnlisted() => Math.Max(Last?.Tally.Unlisted ?? 0, Running?.Tally.Unlisted ?? 0);
}

/// <param name="Reason">Completes the phrase "The keys are checked".</param>
/// <param name="IsUrgent">Whether a loss is likely, so that the store is not known to be well meanwhile.</param>
public sealed record KeyCheckCause(string Reason, bool IsUrgent, DateTimeOffset Since)
{
    /// <summary>The passes for it that have left keys unchecked.</summary>
    public int Attempts { get; init; }
}

/// <param name="Id">Tells the passes apart.</param>
public sealed record KeyCheckPass(Guid Id, KeyCheckCause Cause)
{
    public KeyPosition Position { get; init; } = new(From: 0, To: null, Bucket: null, Key: null, Number: null);

    public KeyTally Tally { get; init; } = new(0, 0, 0);
}

/// <summary>A walk over all keys covers the blobs of a range of partitions, and usually of all.</summary>
/// <param name="To">The first partition after the range; null while it is not chosen.</param>
/// <param name="Key">With the number, the last version of the bucket that was checked.</param>
public sealed record KeyPosition(long From, long? To, string? Bucket, byte[]? Key, ulong? Number);

/// <param name="Checked">Versions and parts, once for each walk.</param>
/// <param name="Unlisted">Lost keys that did not fit into the list.</param>
/// <param name="Unknown">Keys whose content is on replicas that gave no answer.</param>
public sealed record KeyTally(long Checked, long Unlisted, long Unknown);

/// <param name="Seconds">How long its last process worked on it.</param>
public sealed record KeyCheckResult(DateTimeOffset FinishedAt, double Seconds, KeyTally Tally);

/// <summary>The stored state and list, as of one look-up. Immutable.</summary>
public sealed record LossReport(KeyCheckState State, IReadOnlyList<LostKey> Listed)
{
    /// <summary>All lost keys, also those beyond the list.</summary>
    public long Count => Listed.Count + State.CountUnlisted();
}
