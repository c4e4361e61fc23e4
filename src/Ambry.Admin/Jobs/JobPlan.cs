namespace Ambry.Admin.Jobs;

/// <summary>A job to start. Immutable.</summary>
internal sealed record JobPlan(string Kind, JobWork Work)
{
    /// <summary>Jobs with the same claim exclude each other. A job with a target adds it to its kind.</summary>
    public string Claim { get; init; } = Kind;

    /// <summary>Whether the job excludes every other job.</summary>
    public bool RunsAlone { get; init; }

    /// <summary>What the work reads with <see cref="AdminJob.StateAs"/>; stored as JSON.</summary>
    public object? State { get; init; }

    /// <summary>
    /// Whether the job continues after a restart. <see cref="IJobHost"/> must know its kind, and the steps since the
    /// last checkpoint must be safe to repeat.
    /// </summary>
    public bool Resumes { get; init; }
}
