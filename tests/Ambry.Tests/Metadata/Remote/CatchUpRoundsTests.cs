using Ambry.Metadata;
using Ambry.Metadata.Raft.Remote;
using Ambry.Tests.Network;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Remote;

public sealed class CatchUpRoundsTests
{
    [Fact]
    public async Task Who_comes_while_a_question_is_under_way_shares_the_next_one()
    {
        var permits = new CatchUpRounds();
        var asked = new List<TaskCompletionSource<MetadataError>>();
        var first = AskAsync();
        await Eventually.ShouldBeTrueAsync(() => Count() == 1, "The first question is sent.");

        Task<MetadataError>[] others = [.. Enumerable.Range(0, 50).Select(_ => AskAsync())];
        others.ShouldAllBe(task => !task.IsCompleted);
        Count().ShouldBe(1);
        asked[0].SetResult(MetadataError.NoLeader);

        (await first.InTimeAsync()).ShouldBe(MetadataError.NoLeader);
        await Eventually.ShouldBeTrueAsync(() => Count() == 2, "The second question is sent.");
        asked[1].SetResult(MetadataError.None);
        (await Task.WhenAll(others).InTimeAsync()).ShouldAllBe(error => error == MetadataError.None);
        Count().ShouldBe(2);

        int Count()
        {
            lock (asked)
            {
                return asked.Count;
            }
        }

        Task<MetadataError> AskAsync() => permits.RunAsync(
            () =>
            {
                var answer = new TaskCompletionSource<MetadataError>();
                lock (asked)
                {
                    asked.Add(answer);
                }

                return new ValueTask<MetadataError>(answer.Task);
            },
            CancellationToken.None).AsTask();
    }

    [Fact]
    public async Task A_question_that_fails_does_not_stop_the_next()
    {
        var permits = new CatchUpRounds();

        await Should.ThrowAsync<IOException>(() => permits.RunAsync(
            () => throw new IOException("x"), CancellationToken.None).AsTask().InTimeAsync());

        (await permits.RunAsync(() => ValueTask.FromResult(MetadataError.Busy), CancellationToken.None).InTimeAsync())
            .ShouldBe(MetadataError.Busy);
    }
}
