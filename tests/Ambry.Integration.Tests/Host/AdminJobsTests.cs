using Ambry.Admin.Jobs;
using Ambry.Integration.Tests.Support;
using Ambry.Protocol;
using Ambry.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Host;

public sealed class AdminJobsTests : IAsyncLifetime, IJobHost
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private readonly FakeTimeProvider _time = new();
    private readonly List<AdminJobs> _opened = [];
    private readonly SemaphoreSlim _steps = new(0);
    private SimDisk _disk = new();
    private AdminJobs _jobs = null!;
    private string? _epoch = "first";

    public Task InitializeAsync() => RestartAsync(_disk);

    public Task DisposeAsync() => Task.WhenAll(_opened.Select(jobs => jobs.DisposeAsync().AsTask()));

    ValueTask<string?> IJobHost.FindEpochAsync(CancellationToken token) => ValueTask.FromResult(_epoch);

    Task<JobWork?> IJobHost.WaitForWorkAsync(string kind, CancellationToken token) =>
        Task.FromResult<JobWork?>(kind == "steps" ? StepAsync : null);

    [Fact]
    public async Task A_job_counts_ends_and_is_kept()
    {
        AdminJob job = await StartAsync((j, _) =>
        {
            j.Count("names", 7);
            j.Find("one");
            return Task.FromResult(new JobResult(IsClean: false, "over"));
        });

        JobEnd end = await EndOfAsync(job);

        (end.Outcome, end.Line).ShouldBe((JobOutcome.Found, "over"));
        _jobs.All.ShouldBe([job]);
        await RestartAsync(_disk.CrashedCopy(seed: 1));
        foreach (AdminJob kept in (AdminJob[])[job, _jobs.All.Single()])
        {
            (kept.Id, kept.End).ShouldBe((job.Id, end));
            kept.Counters.ShouldHaveSingleItem().ShouldBe(new KeyValuePair<string, long>("names", 7));
            kept.Findings.ShouldBe(["one"]);
        }
    }

    [Fact]
    public async Task Only_jobs_with_the_same_claim_exclude_each_other()
    {
        var go = new TaskCompletionSource<JobResult>();
        AdminJob first = await StartAsync((_, _) => go.Task);
        (await RefusalOfAsync(new("test", ForeverAsync)))
            .ShouldBe($"not now: the job test runs; see GET /jobs?id={first.Id}");
        (await RefusalOfAsync(new("test", ForeverAsync) { Claim = "test other" })).ShouldBeEmpty();

        go.SetResult(new JobResult(IsClean: true, ""));
        (await EndOfAsync(first)).Outcome.ShouldBe(JobOutcome.Done);
        (await RefusalOfAsync(new("test", ForeverAsync))).ShouldBeEmpty();
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task A_job_that_runs_alone_excludes_every_other(bool first, bool second)
    {
        await StartAsync(new JobPlan("a", ForeverAsync) { RunsAlone = first });

        (await RefusalOfAsync(new("b", ForeverAsync) { RunsAlone = second })).ShouldContain("the job a runs");
    }

    [Fact]
    public async Task Running_jobs_are_bounded()
    {
        for (int i = 0; i < AdminJobs.RunningMax; i++)
        {
            await StartAsync(new JobPlan($"kind {i}", ForeverAsync));
        }

        (await RefusalOfAsync(new("more", ForeverAsync))).ShouldContain("8 jobs run");
    }

    [Fact]
    public async Task Ended_jobs_are_bounded_and_displace_no_running_one()
    {
        var ids = new List<string> { (await StartAsync(new JobPlan("long", ForeverAsync))).Id };
        for (int i = 0; i < AdminJobs.EndedMax + 3; i++)
        {
            AdminJob job = await StartAsync((_, _) => Task.FromResult(new JobResult(IsClean: true, "")));
            await EndOfAsync(job);
            ids.Insert(0, job.Id);
        }

        await RestartAsync(_disk.Copy());

        _jobs.All.Select(job => job.Id).ShouldBe([.. ids.Take(AdminJobs.EndedMax), ids[^1]]);
    }

    [Fact]
    public async Task A_job_is_cancelled_by_its_id_alone()
    {
        AdminJob job = await StartAsync(ForeverAsync);
        (await _jobs.TryCancelAsync("another")).ShouldBeFalse();
        (await _jobs.TryCancelAsync(job.Id)).ShouldBeTrue();

        (await EndOfAsync(job)).Outcome.ShouldBe(JobOutcome.Cancelled);
        (await _jobs.TryCancelAsync(job.Id)).ShouldBeFalse();
    }

    [Fact]
    public async Task A_failure_is_told_in_a_line()
    {
        AdminJob job = await StartAsync((_, _) => throw new InvalidOperationException("two\nlines"));

        JobEnd end = await EndOfAsync(job);
        (end.Outcome, end.Line).ShouldBe((JobOutcome.Failed, "two lines"));
    }

    [Fact]
    public async Task The_end_of_the_process_ends_the_job_and_no_other_begins()
    {
        AdminJob job = await StartAsync(ForeverAsync);

        await _jobs.DisposeAsync();

        job.End!.Outcome.ShouldBe(JobOutcome.Interrupted);
        (await RefusalOfAsync(new("test", ForeverAsync))).ShouldNotBeEmpty();
    }

    [Fact]
    public async Task A_job_continues_from_its_checkpoint_after_any_number_of_clean_stops()
    {
        string id = (await StartStepsAsync()).Id;
        for (int step = 2; step < JobRun.AttemptsMax + 4; step++)
        {
            await _jobs.DisposeAsync();
            await RestartAsync(_disk.CrashedCopy(step));
            await WaitForStepAsync();

            AdminJob job = _jobs.All.Single();
            (job.Id, job.End, job.CountOf("steps"), job.Findings.Count()).ShouldBe((id, null, step, step));
            (await RefusalOfAsync(new("steps", ForeverAsync))).ShouldNotBeEmpty();
        }
    }

    [Fact]
    public async Task A_job_that_keeps_crashing_the_process_is_given_up()
    {
        await StartStepsAsync();
        for (int run = 2; run <= JobRun.AttemptsMax; run++)
        {
            await RestartAsync(_disk.CrashedCopy(run));
            await WaitForStepAsync();
            _jobs.All.Single().CountOf("steps").ShouldBe(run);
        }

        await RestartAsync(_disk.CrashedCopy(seed: 0));

        await ShouldBeInterruptedAsync("the process crashed 3 times");
    }

    [Theory]
    [InlineData("first", "second", "restored, rebuilt or rolled back")]
    [InlineData("first", null, "restored, rebuilt or rolled back")]
    [InlineData(null, null, "the process ended")]
    public async Task A_job_resumes_only_on_the_store_that_it_began_on(string? before, string? after, string line)
    {
        _epoch = before;
        await StartStepsAsync();
        _epoch = after;

        await RestartAsync(_disk.Copy());

        await ShouldBeInterruptedAsync(line);
    }

    [Theory]
    [InlineData("steps", false, "the process ended")]
    [InlineData("unknown", true, "cannot run it")]
    public async Task A_job_that_cannot_resume_is_interrupted(string kind, bool resumes, string line)
    {
        await StartAsync(new JobPlan(kind, ForeverAsync) { Resumes = resumes });

        await RestartAsync(_disk.CrashedCopy(seed: 1));

        await ShouldBeInterruptedAsync(line);
    }

    [Fact]
    public async Task A_cancelled_job_does_not_resume_although_its_work_had_not_stopped()
    {
        var go = new TaskCompletionSource<JobResult>();
        AdminJob job = await StartAsync(new JobPlan("steps", (_, _) => go.Task) { Resumes = true, State = 0 });
        await _jobs.TryCancelAsync(job.Id);
        SimDisk left = _disk.CrashedCopy(seed: 1);
        go.SetResult(new JobResult(IsClean: true, ""));

        await RestartAsync(left);

        (await EndOfAsync(_jobs.All.Single())).Outcome.ShouldBeOneOf(JobOutcome.Interrupted, JobOutcome.Cancelled);
    }

    [Fact]
    public async Task A_full_disk_stops_no_job_and_resumes_none()
    {
        AdminJob cancelled = await StartStepsAsync();
        await StartAsync(new JobPlan("steps", ForeverAsync) { Claim = "other", Resumes = true, State = 0 });
        _disk.WriteFault = _ => new IOException("no space");

        await _jobs.TryCancelAsync(cancelled.Id);
        await EndOfAsync(cancelled);
        AdminJob job = await StartAsync((_, _) => Task.FromResult(new JobResult(IsClean: true, "")));
        (await EndOfAsync(job)).Outcome.ShouldBe(JobOutcome.Done);

        SimDisk left = _disk.Copy();
        left.WriteFault = _disk.WriteFault;
        await RestartAsync(left);
        await ShouldBeInterruptedAsync("its record cannot be stored");
    }

    [Fact]
    public async Task A_job_ends_although_its_disk_gets_no_thread()
    {
        _disk.WriteFault = _ => throw new InsufficientMemoryException();

        AdminJob job = await StartAsync((_, _) => Task.FromResult(new JobResult(IsClean: true, "")));

        (await EndOfAsync(job)).Outcome.ShouldBe(JobOutcome.Done);
    }

    [Fact]
    public async Task A_start_with_too_many_open_files_fails_and_keeps_the_records()
    {
        string id = (await StartStepsAsync()).Id;
        SimDisk left = _disk.Copy();
        left.ReadFault = _ => ProcessLimits.TooManyOpenFiles();

        await Should.ThrowAsync<IOException>(() => RestartAsync(left));

        left.ListFiles("admin_jobs").ShouldBe([id]);
    }

    [Fact]
    public async Task A_record_with_any_damaged_byte_is_dropped()
    {
        string path = $"admin_jobs/{(await StartStepsAsync()).Id}";
        SimDisk whole = _disk;
        for (int offset = 0; offset < whole.Contents(path).Length; offset++)
        {
            SimDisk damaged = whole.Copy();
            damaged.FlipBit(path, offset, bit: 0);

            await RestartAsync(damaged);

            _jobs.All.ShouldBeEmpty();
            damaged.ListFiles("admin_jobs").ShouldBeEmpty();
        }
    }

    [Fact]
    public void Findings_are_bounded_and_counted()
    {
        var job = new AdminJob(new JobRecord("i", "k", DateTimeOffset.UnixEpoch));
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
        AdminJob job = await StartAsync(async (j, _) =>
        {
            await Task.Yield();
            for (int i = 0; i < Counters; i++)
            {
                j.Count($"counter {i}", i);
            }

            return new JobResult(IsClean: true, "");
        });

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

    /// <summary>Takes one step in each process, and makes progress that no checkpoint covers.</summary>
    private async Task<JobResult> StepAsync(AdminJob job, CancellationToken token)
    {
        int step = job.StateAs<int>() + 1;
        job.Count("steps", step);
        job.Find($"step {step}");
        _time.Advance(TimeSpan.FromSeconds(5));
        await job.CheckpointAsync(step);
        using CancellationTokenRegistration late = token.Register(() => job.Find("after the checkpoint"));
        _steps.Release();
        return await ForeverAsync(job, token);
    }

    private async Task<AdminJob> StartStepsAsync()
    {
        AdminJob job = await StartAsync(new JobPlan("steps", StepAsync) { Resumes = true, State = 0 });
        await WaitForStepAsync();
        return job;
    }

    private async Task WaitForStepAsync() => (await _steps.WaitAsync(Limit)).ShouldBeTrue();

    private async Task ShouldBeInterruptedAsync(string line)
    {
        JobEnd end = await EndOfAsync(_jobs.All.Single());
        end.Outcome.ShouldBe(JobOutcome.Interrupted);
        end.Line.ShouldContain(line);
        _steps.CurrentCount.ShouldBe(0);
    }

    private Task RestartAsync(SimDisk disk)
    {
        (_disk, _jobs) = (disk, new AdminJobs(disk, this, _time, new RandomIdSource(), NullLogger.Instance));
        _opened.Add(_jobs);
        return _jobs.LoadAsync(default);
    }

    private Task<AdminJob> StartAsync(JobWork work) => StartAsync(new JobPlan("test", work));

    private async Task<AdminJob> StartAsync(JobPlan plan) => (await _jobs.StartAsync(plan)).Job.ShouldNotBeNull();

    private async Task<string> RefusalOfAsync(JobPlan plan) => (await _jobs.StartAsync(plan)).Refusal;
}
