using Ambry.Protocol;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Protocol;

public sealed class PeerErrorsTests
{
    [Fact]
    public void Every_error_leaves_a_node_as_an_error_that_format_1_knows()
    {
        foreach (PeerError error in Enum.GetValues<PeerError>().Where(error => error != PeerError.None))
        {
            ((int)error.ToWire()).ShouldBeInRange(1, 20, $"{error}");
        }
    }

    [Theory]
    [InlineData(PeerError.PartitionReadOnly, "ReadOnly")]
    [InlineData(PeerError.ReplicaUnavailable, "Unavailable")]
    [InlineData(PeerError.Full, "Full")]
    public void Store_metrics_keep_their_labels(PeerError error, string label) => error.ToStoreLabel().ShouldBe(label);
}
