namespace Ambry.Admin.Jobs;

/// <summary>What resuming a job needs from the process.</summary>
internal interface IJobHost
{
    /// <summary>Identifies the metadata store since its last restore, rebuild or rollback; null if unknown.</summary>
    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    ValueTask<string?> FindEpochAsync(CancellationToken token);

    /// <summary>Waits until this kind of job can run here. Returns null if it never will.</summary>
    Task<JobWork?> WaitForWorkAsync(string kind, CancellationToken token);
}
