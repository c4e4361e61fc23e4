using System.IO.Pipelines;
using Ambry.Host.Connections;

namespace Ambry.Integration.Tests.Host;

public sealed class GatheredRecordsTests
{
    /// <summary>The stream in the middle flushes after every 4 KiB, as TLS does after every record.</summary>
    [Theory]
    [InlineData(1, 1)]
    [InlineData(100_000, 1)]
    [InlineData(GatheredRecords.BytesMax, 1)]
    [InlineData((2 * GatheredRecords.BytesMax) + 1, 3)]
    public async Task A_flush_reaches_the_socket_whole_in_few_bounded_writes(int bytes, int flushes)
    {
        var socket = new CountedFlushes();
        var records = new GatheredRecords(socket, GatheredRecords.BytesMax);
        PipeWriter response = records.Above(PipeWriter.Create(records.AsStream()));

        await response.WriteAsync(new byte[bytes]);

        (socket.Lengths.Count, socket.Lengths.Sum()).ShouldBe((flushes, bytes));

        // An alert or the end of a session comes from TLS itself.
        await records.WriteAsync(new byte[24]);
        socket.Lengths[^1].ShouldBe(24);
    }

    private sealed class CountedFlushes() : ForwardingWriter(Create(Stream.Null))
    {
        public List<long> Lengths { get; } = [];

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
        {
            Lengths.AddRange(UnflushedBytes > 0 ? [UnflushedBytes] : []);
            return base.FlushAsync(cancellationToken);
        }
    }
}
