namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>Bounds of reading a snapshot from another member. Immutable.</summary>
internal sealed record SnapshotPullOptions
{
    public int PageBytes { get; init; } = 2 << 20;

    /// <summary>The first pause after a failed call; doubled up to <see cref="PauseMax"/> while calls fail.</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromMilliseconds(200);

    public TimeSpan PauseMax { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The limit on consecutive failed calls.</summary>
    public int FailuresMax { get; init; } = 20;

    /// <summary>How often a pull may restart because the session is gone or the source is damaged.</summary>
    public int RestartsMax { get; init; } = 5;
}
