using Ambry.Configuration;
using Ambry.Host.Dev;
using Ambry.Testing;

namespace Ambry.Integration.Tests.Host;

public sealed class NewStoreSpaceTests
{
    private const long MetadataStore = 32L << 20;

    [Fact]
    public void A_disk_that_is_too_small_is_refused_with_what_it_needs()
    {
        var disk = new SimDisk { CapacityBytes = 48_000_000 };

        Should.Throw<StartupException>(() => NewStoreSpace.Require(disk, 128L << 20, MetadataStore)).Message
            .ShouldBe("the disk of simulated is too small: a new store needs about 755 MB, there are 48.");

        disk.CapacityBytes = 200_000_000;
        Should.Throw<StartupException>(() => NewStoreSpace.Require(disk, 128L << 20, MetadataStore)).Message
            .ShouldEndWith("there are 200. Or start it with --segment-size 8MiB: then 126 MB will do.");
        Should.NotThrow(() => NewStoreSpace.Require(disk, 8L << 20, MetadataStore));
    }
}
