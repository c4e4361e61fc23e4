using Xunit;
using Xunit.Abstractions;

[assembly: TestCollectionOrderer("Ambry.Tests.RaftTestsFirst", "Ambry.Tests")]

namespace Ambry.Tests;

/// <summary>
/// Starts the classes that mostly wait for elections, while another project's tests use the processors. At the end of a
/// run they would leave them idle.
/// </summary>
public sealed class RaftTestsFirst : ITestCollectionOrderer
{
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        new Xunit.Sdk.DefaultTestCollectionOrderer().OrderTestCollections(testCollections)
            .OrderBy(collection => !collection.DisplayName.Contains(".Metadata.Raft.", StringComparison.Ordinal));
}
