using Ambry.Admin.Api;
using Ambry.Backup.Format;
using Ambry.Backup.Runs;
using Ambry.Disks;

namespace Ambry.Simulator.Store;

/// <summary>
/// An operator who backs the store up to a share while faults hit both. At the end, each good run that is kept must
/// restore into another store, and equal the model at the run's moment.
/// </summary>
internal sealed class FullBackups(SimWorld world, StoreAdmin admin, StoreClients clients)
{
    public const string Share = "/nas";

    private const string Name = "nas";
    private const string Target = $"{Share}/ambry";

    /// <summary>Runs of the same day replace each other.</summary>
    private const string Keep = "2d";

    private readonly string _key = BackupKey.Generate().Identity;
    private Task _running = Task.CompletedTask;

    /// <inheritdoc cref="StoreFaults.Choices"/>
    public IEnumerable<(string Name, int Weight, Func<Task> RunAsync)> Choices =>
    [
        ("undisturbed run", 5, () => _running),
        ("next day", 5, AwaitNextDayAsync),
        ("failing share", 3, FailShareAsync),
        ("power cut of the share", 3, CutShareAsync),
        ("forgotten run", 2, ForgetAsync),
    ];

    public async Task AddAsync()
    {
        // At this rate, a run takes long enough for clients and faults to meet it.
        var request = new AddBackupRequest(Name, Target, _key) { Every = "0s", Keep = Keep, Bandwidth = "128KiB" };
        await admin.SettleAsync();
        StoreRun.Demand(await admin.TryCallAsync(FullBackupApi.Add, request) is not null, "The backup is refused.");
        admin.Tolerated.Add("fullBackup");
    }

    /// <summary>Begins a run, unless one is under way.</summary>
    public async Task BeginRunAsync()
    {
        if (_running.IsCompleted)
        {
            await _running;
            UseSmallPacks();
            _running = admin.TryRunAsync(FullBackupApi.Run, new RunBackupRequest(Name, world.Random.Next(5) == 0));
        }

        await world.WaitAsync(0, world.Random.Next(2) == 0 ? 0.05 : 2);
    }

    /// <summary>Call it when the faults have ended. The clients may go on.</summary>
    public async Task RunLastAsync()
    {
        // Without a retention, what clients overwrite during a run is gone, and makes it inexact.
        await Task.WhenAll(_running, world.Shape.HasUndo ? Task.CompletedTask : clients.StopAsync());
        await admin.SettleAsync();
        UseSmallPacks();
        await admin.RunAsync(FullBackupApi.Run, new RunBackupRequest(Name));
    }

    /// <summary>Call it when the clients have stopped. It ends the store's processes.</summary>
    public async Task CheckAsync()
    {
        await admin.RunAsync(FullBackupApi.Verify, new FullBackupRequest(Name));
        FullBackupLine backup = await ListAsync();
        StoreRun.Demand(backup.Problems is [], $"After a good run: {string.Join(' ', backup.Problems)}");
        world.Hosts.ForEach(host => host.Kill());
        foreach (KeptRunLine run in backup.Runs.Where(run => run.Result == "good"))
        {
            // `--at` means a whole second, and so may choose a later run.
            if (!backup.Runs.Any(later => later.Run > run.Run && later.Moment < run.Moment.AddSeconds(1)))
            {
                world.Run.Count("restored run", $"{run.Run}");
                await world.InNewStoreAsync(other => RestoreAsync(other, run));
            }
        }
    }

    private async Task<FullBackupLine> ListAsync()
    {
        await admin.SettleAsync();
        return (await admin.TryCallAsync(FullBackupApi.List, new NoRequest()))!.Backups.Single();
    }

    private async Task RestoreAsync(SimWorld other, KeptRunLine run)
    {
        var operating = new StoreAdmin(other);
        await operating.SettleAsync();
        var request = new RestoreBackupRequest(Target) { All = true, Key = _key, At = $"{run.Moment:O}" };
        JobReport? job = await operating.TryRunAsync(BackupRestoreApi.Start, request);
        StoreRun.Demand(job is { IsClean: true }, $"The restore of run {run.Run} into {other.Shape} ends: {job?.Line}");
        await other.WaitAsync(1);
        StoreContents contents = await StoreContents.ReadAsync(other, clients.Buckets, _ => true, patience: 10);
        contents.Expect([], clients.Keys);

        // The moment is by the clock of a host, which may be ahead.
        TimeSpan latest = run.Moment - world.Time.GetUtcNow() + world.Time.Elapsed;
        foreach (KeyModel key in clients.Keys)
        {
            StoreRun.Demand(
                key.AllowedBetween(latest - SimWorld.SkewMax, latest, contents[key.Path]),
                $"The good run {run.Run} of {latest} has [{string.Join(' ', contents[key.Path])}] for {key}.");
        }

        foreach ((string from, string to, int content, TimeSpan began, TimeSpan ended) in clients.Renames)
        {
            StoreRun.Demand(
                latest - SimWorld.SkewMax < began || latest > ended
                    || new[] { from, to }.Any(path => KeyModel.CurrentOf(contents[path]) == content),
                $"The good run {run.Run} has lost {from} on its way to {to}.");
        }
    }

    /// <summary>No setting does this, so it changes the services of each gateway that is open.</summary>
    private void UseSmallPacks()
    {
        Func<RunOptions, RunOptions> tune = options => options with { PackBytes = 48 * 1024, PageRows = 8 };
        foreach (BackupServices services in
            world.Serving.Select(process => process.Node!.FullBackups?.Runner.Services).OfType<BackupServices>())
        {
            typeof(BackupServices).GetProperty(nameof(services.Tune))!.SetValue(services, tune);
            typeof(BackupServices).GetProperty(nameof(services.CheckpointPeriod))!.SetValue(services, TimeSpan.Zero);
        }
    }

    private async Task AwaitNextDayAsync()
    {
        await Task.WhenAll(_running, clients.StopAsync());
        world.Leap(TimeSpan.FromDays(1));
        await admin.SettleAsync("backup");
    }

    private async Task FailShareAsync()
    {
        world.Share.Disk.Broken = world.Pick([DiskFault.Device, DiskFault.Gone]);
        await world.WaitAsync(0.1, 3);
        world.Share.Heal();
    }

    private Task CutShareAsync()
    {
        world.Share.Remount(world.Random.Next());
        return Task.CompletedTask;
    }

    private async Task ForgetAsync()
    {
        if ((await ListAsync()).Runs is [_, ..] runs)
        {
            await admin.TryRunAsync(FullBackupApi.Forget, new ForgetRunsRequest(Name, $"{world.Pick(runs).Run}"));
        }
    }
}
