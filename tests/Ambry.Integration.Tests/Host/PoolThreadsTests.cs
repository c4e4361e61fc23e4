using Ambry.Host.Serving;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Ambry.Testing;

namespace Ambry.Integration.Tests.Host;

public sealed class PoolThreadsTests
{
    [Fact]
    public async Task The_pool_may_grow_once_reads_turn_out_to_block()
    {
        ThreadPool.GetMinThreads(out int before, out int completionPorts);
        var logged = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var log = new RecordingLogger { OnLine = _ => logged.TrySetResult() };
        int looks = 0;
        try
        {
            await using BackgroundLoop loop =
                new PoolThreads().Watch(() => ++looks > 1, new WorkerRegistry(TimeProvider.System), log);

            await logged.Task.WaitAsync(TimeSpan.FromSeconds(60));

            ThreadPool.GetMinThreads(out int after, out _);
            (looks, after).ShouldBe((2, before + PoolThreads.BlockedThreadsMax));
            log.Texts.ShouldHaveSingleItem().ShouldContain($"{after} threads");
        }
        finally
        {
            ThreadPool.SetMinThreads(before, completionPorts);
        }
    }
}
