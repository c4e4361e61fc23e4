namespace Ambry.Metadata.Quotas;

/// <summary>One shard's counters for a scope, and its share of the scope's limit. Immutable.</summary>
internal sealed record UsageAccount
{
    public static UsageAccount Empty { get; } = new();

    public Usage Used { get; init; }

    /// <summary>The sum of all decreases of <see cref="Used"/>. Only differences of it have a meaning.</summary>
    public Usage Released { get; init; }

    /// <summary>For a bucket, the owner whose account includes this one; null until it is assigned.</summary>
    public string? Owner { get; init; }

    /// <summary>The most that <see cref="Used"/> may grow to.</summary>
    public Usage Share { get; init; } = Usage.Unlimited;

    /// <summary>The newest round that the shard has joined.</summary>
    public QuotaRound Round { get; init; } = new(0, Usage.Unlimited);

    /// <summary>The usage at the moment when the shard joined the round.</summary>
    public Usage UsedAtFreeze { get; init; }

    /// <summary>The shard has joined the round and has not got its new share yet.</summary>
    public bool IsFrozen { get; init; }

    public UsageAccount Add(Usage change) => this with { Used = Used + change, Released = Released + (-change).Growth };
}
