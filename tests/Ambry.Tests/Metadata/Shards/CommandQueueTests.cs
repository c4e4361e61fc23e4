using System.Buffers;
using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Shards;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Shards;

public sealed class CommandQueueTests
{
    private readonly CommandQueue _queue = new(ShardLimits.From(new MetadataOptions { BatchMaxCommands = 8 }));
    private readonly MetadataSamples _samples = new(1);

    [Fact]
    public void An_entry_ends_one_upload_at_most()
    {
        Submit(Part(), Abort(), Part(), Complete(), Abort(), Abort(), Part(), Part());

        TakenSizes().ShouldBe([3, 1, 1, 3]);
    }

    [Fact]
    public void Other_commands_fill_an_entry()
    {
        Submit([.. Enumerable.Range(0, 20).Select(_ => Part())]);

        TakenSizes().ShouldBe([8, 8, 4]);
    }

    /// <summary>At a shutdown, Abandon reads the queue beside the loop.</summary>
    [Fact]
    public void No_command_is_dropped_when_another_reader_takes_the_one_that_the_loop_looks_at()
    {
        var queue = new CommandQueue(ShardLimits.From(new MetadataOptions { BatchMaxCommands = 1 }));
        List<PendingCommand> ofLoop = [];
        List<PendingCommand> ofOther = [];
        using var first = new WatchedBytes(CommandCodec.Encode(Part()));
        Task[] answers =
        [
            queue.SubmitAsync(first.Memory, MetadataError.Unavailable, default).AsTask(),
            queue.SubmitAsync(CommandCodec.Encode(Part()), MetadataError.Unavailable, default).AsTask(),
        ];
        first.BeforeNextRead = () => queue.TakeBatch(ofOther);

        queue.TakeBatch(ofLoop);

        ofOther.Concat(ofLoop).Select(pending => (Task)pending.Outcome).ShouldBe(answers);
    }

    private static PutPartCommand Part() =>
        new(new BucketId(1), MetadataSamples.Key("k"), Guid.Empty, new MetadataSamples(2).Part(1));

    private static AbortUploadCommand Abort() => new(new BucketId(1), MetadataSamples.Key("k"), Guid.Empty);

    private CompleteUploadCommand Complete() =>
        new(new BucketId(1), MetadataSamples.Key("k"), Guid.Empty, [], _samples.Version(), default);

    /// <summary>Nobody waits for the outcomes.</summary>
    private void Submit(params Command[] commands)
    {
        foreach (var command in commands)
        {
            _ = _queue.SubmitAsync(CommandCodec.Encode(command), MetadataError.Unavailable, CancellationToken.None)
                .AsTask();
        }
    }

    private List<int> TakenSizes()
    {
        var sizes = new List<int>();
        var batch = new List<PendingCommand>();
        do
        {
            batch.Clear();
            _queue.TakeBatch(batch);
            sizes.Add(batch.Count);
        }
        while (batch.Count > 0);

        return sizes[..^1];
    }

    private sealed class WatchedBytes(byte[] bytes) : MemoryManager<byte>
    {
        public Action? BeforeNextRead { get; set; }

        public override Span<byte> GetSpan()
        {
            (Action? action, BeforeNextRead) = (BeforeNextRead, null);
            action?.Invoke();
            return bytes;
        }

        public override MemoryHandle Pin(int elementIndex = 0) => throw new NotSupportedException();

        public override void Unpin() => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
        }
    }
}
