namespace Ambry.Testing.Simulation;

/// <summary>A defect that <see cref="SimFeed"/> plants, to show that the simulation detects it.</summary>
public enum FeedDefect
{
    None,

    /// <summary>A shard drops the writes of a command, but keeps its record.</summary>
    RecordsRolledBackCommand,

    /// <summary>A trim removes rows that the named reader has not read.</summary>
    TrimsPastReader,

    /// <summary>A read that does not continue its cursor goes on at the tail.</summary>
    SkipsChainCheck,
}
