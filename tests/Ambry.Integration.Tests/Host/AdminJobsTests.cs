using Ambry.Admin.Jobs;
using Ambry.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Host;

public sealed class AdminJobsTests : IAsyncDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private readonly AdminJobs _jobs = new(TimeProvider.System, new RandomIdSource(), NullLogger.Instance);

    public ValueTask DisposeAsync() => _jobs.DisposeAsync();

    [Fact]
    public async Task A_job_counts_ends_and_is_kept()
    {
        AdminJob job = Start((j, _) =>
        {
            j.Count("names", 7);
            j.Find("one");
            return Task.FromResult(new JobResult(IsClean: false, "over"));
        })!;

        JobEnd end = await EndOfAsync(job);

        (end.Outcome, end.Line).ShouldBe((JobOutcome.Found, "over"));
        _jobs.Last.ShouldBe(job);
        job.Counters.ShouldHaveSingleItem().ShouldBe(new KeyValuePair<string, long>("names", 7));
        job.Findings.ShouldBe(["one"]);
    }

    [Fact]
    public async Task One_runs_at_a_time()
    {
        var go = new TaskCompletionSource<JobResult>();
        AdminJob first = Start((_, _) => go.Task)!;
        Start((_, _) => Task.FromResult(default(JobResult))).ShouldBeNull();

        go.SetResult(new JobResult(IsClean: true, ""));
        (await EndOfAsync(first)).Outcome.ShouldBe(JobOutcome.Done);
        Start((_, _) => Task.FromResult(default(JobResult))).ShouldNotBeNull();
    }

    [Fact]
    public async Task A_job_is_cancelled_by_its_id_alone()
    {
        AdminJob job = Start(ForeverAsync)!;
        _jobs.TryCancel("another").ShouldBeFalse();
        _jobs.TryCancel(job.Id).ShouldBeTrue();

        (await EndOfAsync(job)).Outcome.ShouldBe(JobOutcome.Cancelled);
        _jobs.TryCancel(job.Id).ShouldBeFalse();
    }

    [Fact]
    public async Task A_failure_is_told_in_a_line()
    {
        AdminJob job = Start((_, _) => throw new InvalidOperationException("two\nlines"))!;

        JobEnd end = await EndOfAsync(job);
        (end.Outcome, end.Line).ShouldBe((JobOutcome.Failed, "two lines"));
    }

    [Fact]
    public async Task The_end_of_the_process_ends_the_job_and_no_other_begins()
    {
        AdminJob job = Start(ForeverAsync)!;

        await _jobs.DisposeAsync();

        job.End!.Outcome.ShouldBe(JobOutcome.Cancelled);
        Start(ForeverAsync).ShouldBeNull();
    }

    [Fact]
    public void Findings_are_bounded_and_counted()
    {
        var job = new AdminJob("i", "k", DateTimeOffset.UnixEpoch);
        for (int i = 0; i < 1500; i++)
        {
            job.Find($"{i}");
        }

        (job.FindingCount, job.Findings.Count()).ShouldBe((1500, 1000));
    }

    [Fact]
    public async Task Counters_are_read_while_new_ones_are_added()
    {
        const int Counters = 20_000;
        AdminJob job = Start(async (j, _) =>
        {
            await Task.Yield();
            for (int i = 0; i < Counters; i++)
            {
                j.Count($"counter {i}", i);
            }

            return new JobResult(IsClean: true, "");
        })!;

        while (job.End is null)
        {
            string[] names = [.. job.Counters.Select(pair => pair.Key)];
            names.ShouldBe(names.Order(StringComparer.Ordinal));
        }

        (await EndOfAsync(job)).Outcome.ShouldBe(JobOutcome.Done);
        job.Counters.Count().ShouldBe(Counters);
    }

    private static async Task<JobResult> ForeverAsync(AdminJob job, CancellationToken token)
    {
        await new TaskCompletionSource().Task.WaitAsync(token);
        return default;
    }

    private static async Task<JobEnd> EndOfAsync(AdminJob job)
    {
        await job.Ended.WaitAsync(Limit);
        return job.End!;
    }

    private AdminJob? Start(JobWork work) => _jobs.TryStart("test", work);
}
