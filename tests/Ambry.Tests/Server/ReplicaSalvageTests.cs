using Ambry.Protocol;
using Ambry.Server;
using Ambry.Store;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

public sealed class ReplicaSalvageTests
{
    private const string Folder = "partitions/0";

    [Theory]
    [InlineData("replica.tokens", true)]
    [InlineData("store.summary", true)]
    [InlineData("scrub.position", true)]
    [InlineData("replica.tokens", false)]
    [InlineData("store.summary", false)]
    [InlineData("scrub.position", false)]
    public async Task A_derived_file_is_deleted_or_left_to_a_former_incarnation(string name, bool hasBadInode)
    {
        await using var world = new NodesWorld();
        await world.StartAllAsync();
        await world.RunAsync();
        (await world.PutAsync(0, 0, 1)).ShouldBe(PeerError.None);
        await world.StopAsync(0);
        SimDisk disk = world.DiskOf(0, "/d0");
        disk.Open($"{Folder}/{name}", create: true).Dispose();
        disk.Unexaminable = hasBadInode ? $"{Folder}/{name}" : null;
        Guid before = await IncarnationAsync(disk);

        await new ReplicaSalvage(disk, new RandomIdSource(), world.Time).RunAsync(
            world.ToView().ReplicasOf(NodesWorld.IdOf(0)).Single(replica => replica.Partition.Value == 0),
            catchesUp: true,
            default);

        disk.ListFiles(Folder).Contains(name).ShouldBe(hasBadInode);
        (await IncarnationAsync(disk) != before).ShouldBe(hasBadInode);
        await world.StartAsync(0);
        (await world.GetAsync(0, 0, 1)).ShouldBe(PeerError.None);
    }

    private static async Task<Guid> IncarnationAsync(SimDisk disk) =>
        (await StoreDescriptor.ReadAsync(disk, Folder, default)).ShouldNotBeNull().Incarnation;
}
