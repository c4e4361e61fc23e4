using Ambry.Bench.Engine;

namespace Ambry.Bench.Cluster;

/// <summary>The shared state of the `bench cluster` cases.</summary>
/// <param name="Repository">The root of the source tree whose Release build is measured.</param>
/// <param name="Folder">On the disk to measure; deleted at the end.</param>
/// <param name="Length">The duration of one measurement.</param>
internal sealed record ClusterContext(
    string Repository, string Folder, bool IsQuick, int Rounds, TimeSpan Length, Report Report)
{
    /// <summary>A folder with another build to compare with.</summary>
    public string? Baseline { get; init; }

    public string NewFolder(string name) =>
        Directory.CreateDirectory(Path.Combine(Folder, name)).FullName;
}
