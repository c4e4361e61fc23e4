namespace Ambry.SystemTests.Cluster;

/// <summary>
/// The tests that start a cluster of real processes for themselves, one after the other. Side by side, their dozens of
/// processes would starve each other and every other test.
/// </summary>
[CollectionDefinition(Name)]
public sealed class OwnClusterCollection
{
    public const string Name = "One new cluster at a time";
}
