using Ambry.Node.DiskSets;
using Ambry.Node.Peers;
using Ambry.Protocol;

namespace Ambry.Integration.Tests.DiskSets;

public sealed class StallGuardTests
{
    [Fact]
    public async Task A_member_has_no_connections_while_its_disk_hangs()
    {
        (Stream near, Stream far) = MemoryConnection.CreatePair();
        bool isStalled = false;
        var guard = new StallGuard(new OneStream(near), () => isStalled);
        Stream stream = await guard.OpenStreamAsync(default, 0, default);
        await guard.RunOnceAsync(default);
        await stream.WriteAsync(new byte[3]);
        (await far.ReadAsync(new byte[9])).ShouldBe(3);

        isStalled = true;
        await guard.RunOnceAsync(default);

        await Should.ThrowAsync<IOException>(() => stream.WriteAsync(new byte[3]).AsTask());
        (await far.ReadAsync(new byte[9])).ShouldBe(0);
        await Should.ThrowAsync<IOException>(() => guard.OpenStreamAsync(default, 0, default).AsTask());
    }

    private sealed class OneStream(Stream stream) : IMetadataClient
    {
        public ValueTask<MetadataAnswer> CallMetadataAsync(
            DataNodeId node, ReadOnlyMemory<byte> request, CancellationToken token) =>
            throw new NotSupportedException();

        public ValueTask<Stream> OpenStreamAsync(DataNodeId node, int channel, CancellationToken token) => new(stream);
    }
}
