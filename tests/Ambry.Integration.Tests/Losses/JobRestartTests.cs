using Amazon.S3;
using Ambry.Admin.Jobs;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Host.Dev;
using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Losses;

/// <summary>The real jobs of a node that stops while they run.</summary>
public sealed class JobRestartTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-jobs-").FullName;
    private readonly TestNode _node;

    public JobRestartTests()
    {
        ServerOptions dev = DevDefaults.For(_folder);
        _node = new TestNode(dev with
        {
            S3 = dev.S3! with { Listen = dev.S3.Listen with { Port = 0 } },
            MetadataStore = dev.MetadataStore with { SegmentBytes = 10 << 20, Shards = 2 },
            Variables = _ => null,
        });
    }

    private ConsistencyJobs Consistency => _node.Node.Gateway!.S3!.Consistency;

    public async Task InitializeAsync()
    {
        await _node.StartAsync();
        await new StoredData().AddAsync(_node);
        await StoreProvenance.MarkAsync(_node.Node.MetadataStore.Settings!, DateTimeOffset.UnixEpoch, default);
    }

    public async Task DisposeAsync()
    {
        await _node.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Jobs_continue_from_their_checkpoints_and_count_nothing_twice()
    {
        using (AmazonS3Client s3 = _node.Connect())
        {
            await s3.PutBucketAsync("zebra");
        }

        JobPlan[] plans =
        [
            Consistency.Verify(bucket: null, readsContent: true),
            Consistency.ScanGarbage(deletes: false, minAge: null, givenUp: []),
            new LifecycleDryRun(_node.Node.Gateway!.S3!.Lifecycle).Plan("zebra", days: 1, withDisabled: false),
            new BackupJobs(_node.Node.Maintenance!.Backups!).Find(),
            new BackupJobs(_node.Node.Maintenance!.Backups!).Take(),
        ];
        foreach (JobPlan plan in plans)
        {
            await HoldAsync(plan, isWorkedFirst: plan.Kind is "verify" or "orphans");
        }

        await _node.StopAsync();
        await _node.StartAsync();

        AdminJob[] jobs = await EndedAsync();
        jobs.Select(job => job.End!.Outcome).ShouldBe(
            [JobOutcome.Done, JobOutcome.Done, JobOutcome.Found, JobOutcome.Done, JobOutcome.Interrupted]);
        (jobs[0].CountOf("buckets"), jobs[0].CountOf("names"), jobs[0].CountOf("blobs")).ShouldBe((2, 2, 2));
        (jobs[1].CountOf("examined"), jobs[1].CountOf("blobs, Young")).ShouldBe((2, 2));
        jobs[2].End!.Line.ShouldBe("the bucket has no lifecycle rules");
    }

    [Theory]
    [InlineData("restored")]
    [InlineData("rebuilt")]
    [InlineData("rolled back")]
    public async Task A_scan_does_not_continue_on_a_store_that_was(string change)
    {
        using var backup = new MemoryStream();
        await ((IMetadataBackup)_node.Node.MetadataStore.Store!).BackupAsync(backup, name: null, default);
        await HoldAsync(Consistency.ScanGarbage(deletes: false, minAge: null, givenUp: []));
        if (change == "rebuilt")
        {
            await _node.Node.MetadataStore.Store!.MarkRebuiltAsync(default);
        }

        await _node.StopAsync();
        if (change == "restored")
        {
            Directory.Delete(_node.PathOf("mapping"), recursive: true);
            backup.Position = 0;
            using var disk = new FileDisk(_folder);
            await MetadataRestore.ToFolderAsync(
                disk, "mapping", backup, new(), TimeProvider.System, NullLoggerFactory.Instance, default);
        }

        await _node.StartAsync(change == "rolled back" ? AcceptedLoss.Metadata : AcceptedLoss.None);

        JobEnd end = (await EndedAsync()).Single().End!;
        end.Outcome.ShouldBe(JobOutcome.Interrupted);
        end.Line.ShouldContain(change);
    }

    [Fact]
    public async Task A_scan_that_deletes_does_not_continue()
    {
        await HoldAsync(Consistency.ScanGarbage(deletes: true, minAge: null, givenUp: []));

        await _node.StopAsync();
        await _node.StartAsync();

        (await EndedAsync()).Single().End!.Outcome.ShouldBe(JobOutcome.Interrupted);
    }

    [Fact]
    public async Task Giving_up_generations_runs_alone_and_does_not_continue()
    {
        await HoldAsync(Consistency.ScanGarbage(deletes: true, minAge: null, givenUp: [Guid.AllBitsSet]));
        (await _node.Node.Jobs.StartAsync(Consistency.Verify(null, false))).Job.ShouldBeNull();

        await _node.StopAsync();
        await _node.StartAsync();

        (await EndedAsync()).Single().End!.Outcome.ShouldBe(JobOutcome.Interrupted);
    }

    [Theory]
    [InlineData("jobs")]
    [InlineData("admin_jobs")]
    public async Task A_start_leaves_the_files_of_the_operator_alone(string folder)
    {
        await _node.StopAsync();
        string file = Path.Combine(Directory.CreateDirectory(_node.PathOf(folder)).FullName, "report.csv");
        await File.WriteAllTextAsync(file, "mine");

        await _node.StartAsync();

        (await File.ReadAllTextAsync(file)).ShouldBe("mine");
    }

    /// <summary>Starts a job that does not end in this process.</summary>
    private async Task HoldAsync(JobPlan plan, bool isWorkedFirst = false)
    {
        var held = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        (await _node.Node.Jobs.StartAsync(plan with { Work = WorkAsync })).Refusal.ShouldBeEmpty();
        await held.Task.WaitAsync(TestNode.Limit);

        async Task<JobResult> WorkAsync(AdminJob job, CancellationToken token)
        {
            await (isWorkedFirst ? plan.Work(job, token) : Task.CompletedTask);
            held.SetResult();
            return await new TaskCompletionSource<JobResult>().Task.WaitAsync(token);
        }
    }

    private async Task<AdminJob[]> EndedAsync()
    {
        AdminJob[] jobs = [.. _node.Node.Jobs.All.Reverse()];
        await Task.WhenAll(jobs.Select(job => job.Ended)).WaitAsync(TestNode.Limit);
        return jobs;
    }
}
