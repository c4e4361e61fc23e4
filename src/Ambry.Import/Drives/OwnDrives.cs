using Ambry.Import.Planning;

namespace Ambry.Import.Drives;

/// <summary>The drives of MinIO on which this server has started. Its store shares their space. Thread safe.</summary>
/// <param name="IsDurable">Whether the store syncs a write before it acknowledges it.</param>
internal sealed record OwnDrives(
    IReadOnlyList<string> Paths, MinioWatch Watch, DriveRoom Room, DriveMarks Marks, bool IsDurable)
{
    /// <summary>Both the source and the name of their import. The paths may differ at the next start.</summary>
    public const string Name = "drives";

    public const string NoUsers = "Users, groups, policies and service accounts are not imported";

    /// <summary>Returns the secret of <see cref="KmsFiles"/>. A record would print a plain one.</summary>
    public Func<string?>? KmsSecret { get; init; }

    public required Func<CancellationToken, Task<StoreShape>> FindShapeAsync { get; init; }

    public DriveReaders Readers { get; } = new();

    /// <summary>Why their import stands still, and what to do; null if it does not.</summary>
    public (string Problem, string Remedy)? Hindrance =>
        Watch.Last?.Running is { } running
            ? ($"The copy of MinIO's drives waits, because {running}",
                "Stop that MinIO. Until then, keys that have not arrived get 503.")
        : Watch.Last?.Stamp == 0
            ? ("MinIO's files are gone, but their import has not ended, so listings get 503",
                "If you removed them after the move, as before a restore, run 'ambryctl import finish drives --force'.")
        : Room.IsPaused
            ? ("The copy of MinIO's drives is paused, because the disks have filled up meanwhile",
                "Enlarge them, or run 'ambryctl import free --yes', which removes MinIO's files as it copies them.")
        : Room.Verdict?.Hindrance;
}
