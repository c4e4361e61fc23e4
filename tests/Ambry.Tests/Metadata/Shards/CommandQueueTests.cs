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
}
