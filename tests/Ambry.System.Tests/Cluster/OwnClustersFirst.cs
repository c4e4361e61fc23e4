using Xunit.Abstractions;

[assembly: TestCollectionOrderer("Ambry.SystemTests.Cluster.OwnClustersFirst", "Ambry.System.Tests")]

namespace Ambry.SystemTests.Cluster;

/// <summary>
/// Starts the longest collection first. Its tests run one at a time and often wait, so at the end of a run they would
/// leave the processors idle for minutes.
/// </summary>
public sealed class OwnClustersFirst : ITestCollectionOrderer
{
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        new Xunit.Sdk.DefaultTestCollectionOrderer().OrderTestCollections(testCollections)
            .OrderBy(collection => collection.DisplayName != OwnClusterCollection.Name);
}
