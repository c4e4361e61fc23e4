using Ambry.Metadata;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Snapshots;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Feed;

public sealed class FeedDigestTests
{
    [Fact]
    public void Trims_and_leases_do_not_make_an_idle_store_due_for_a_backup()
    {
        ulong empty = DigestOf();

        DigestOf(StateKeys.FeedState, StateKeys.FeedRow(7), StateKeys.FeedReader("hook")).ShouldBe(empty);
        DigestOf(StateKeys.Setting("target/hook")).ShouldNotBe(empty);
    }

    private static ulong DigestOf(params byte[][] keys)
    {
        using var digest = new ShardDigest();
        digest.Add([.. keys.Select(key => new ShardItem(key, new byte[] { 1 }))]);
        return digest.Finish();
    }
}
