using Ambry.Sites.Group;

namespace Ambry.Testing.Simulation.Sites;

/// <summary>One run of <see cref="SiteSimulation"/>; everything follows from the seed.</summary>
public sealed record SiteSimulationOptions(int Seed)
{
    public SiteDefect Defect { get; init; }

    /// <summary>Receives every event; null for no trace.</summary>
    public Action<string>? Write { get; init; }
}

/// <param name="TraceHash">Over every event and its time: equal for equal seeds.</param>
/// <param name="Comparisons">Without those that a joining site needs.</param>
/// <param name="Purges">Tombstones that a site has purged.</param>
/// <param name="Revivals">Versions that a lock has kept after another site had deleted them.</param>
/// <param name="Undos">Objects that undo has restored.</param>
/// <param name="Returns">Versions and delete markers that undo has put back at their places.</param>
public sealed record SiteSimulationResult(
    ulong TraceHash,
    int Operations,
    int OperationsInCuts,
    int Merges,
    int Comparisons,
    int Purges,
    int Revivals,
    int Restores,
    int Rollbacks,
    int Undos,
    int Returns);

/// <summary>
/// Three sites with clients at each, through cuts, wrong clocks, expired feeds, restarts, restores, rollbacks and
/// purges. After healing they must be equal, and must have kept every promise. For one thread only.
/// </summary>
public sealed class SiteSimulation
{
    private const int Rounds = 3;
    private const int OperationsOfRound = 14;
    private const int PairsOfSites = 6;

    private readonly SiteWorld _world;
    private readonly SiteWorkload _workload;
    private readonly bool _restores;
    private readonly bool _hasWrongClocks;
    private readonly Dictionary<SimulatedSite, SiteBackup> _backups = [];
    private readonly List<Task> _requests = [];
    private int _rollbacks;

    private SiteSimulation(SiteWorld world)
    {
        (_world, _restores, _hasWrongClocks) = (world, world.Random.Next(2) == 0, world.Random.Next(3) > 0);

        // A restored primary may have another bucket of a name than its peers, which an operator must resolve.
        _workload = new SiteWorkload(world, reusesBuckets: !_restores);
    }

    private Random Random => _world.Random;

    /// <exception cref="SimulationFault">A promise is broken.</exception>
    public static SiteSimulationResult Run(SiteSimulationOptions options)
    {
        SiteSimulationResult? result = null;
        try
        {
            SiteWorld.Run(
                options.Seed,
                async world =>
                {
                    (world.Defect, world.HasUndo) = (options.Defect, SimUndo.IsChosen(options.Seed));
                    result = await new SiteSimulation(world).RunAsync();
                },
                options.Write);
        }
        catch (Exception fault)
        {
            throw new SimulationFault(
                $"Seed {options.Seed} fails: {(fault is SimulationFault ? fault.Message : fault)}");
        }

        return result!;
    }

    private async Task<SiteSimulationResult> RunAsync()
    {
        _world.Options = _world.Options with { PageEntries = _world.Pick([2, 5, 20]), IsShared = Random.Next(2) == 0 };
        _world.Network.DelayMillisecondsMax = _world.Pick([5, 40, 120]);
        var first = await _world.FoundAsync();
        await _workload.RunAsync(first, OperationsOfRound, pauseMillisecondsMax: 5);
        await _world.JoinAsync(first, "b");
        int thirdJoinsAt = Random.Next(3) == 0 ? 1 + Random.Next(Rounds - 1) : 0;
        for (int round = 0; round < Rounds; round++)
        {
            await (round == thirdJoinsAt ? JoinThirdAsync() : Task.CompletedTask);
            await RunRoundAsync();
            await new SiteChecks(_world).ContentAsync();
            await (_restores && Random.Next(2) == 0 ? RestoreAsync()
                : Random.Next(3) == 0 ? PassWeeksAsync()
                : Task.CompletedTask);
        }

        _world.Network.LossRate = 0;
        _world.Network.Heal();
        await ResumeAsync();
        var checks = new SiteChecks(_world);
        await checks.EverythingAsync();
        await checks.LeaksAsync();
        var history = _world.History;
        return new SiteSimulationResult(
            _world.TraceHash,
            _workload.Operations,
            _workload.OperationsInCuts,
            history.Merges,
            _world.Comparisons - PairsOfSites,
            history.Purges,
            history.Revivals,
            _world.Sites.Sum(site => site.Restores) - _rollbacks,
            _rollbacks,
            _workload.Undos,
            history.Versions.Values.Sum(one => one.Returns.Count));
    }

    private async Task JoinThirdAsync()
    {
        await ResumeAsync();
        foreach (var site in _world.Sites.ToList())
        {
            await ((await site.ReadViewAsync()).IsDeciding ? _world.JoinAsync(site, "c") : Task.CompletedTask);
        }

        SiteWorld.Demand(_world.Sites.Count == 3, "no site is the primary");
    }

    private async Task RunRoundAsync()
    {
        _world.Network.LossRate = _world.Pick([0, 0.002, 0.02]);
        await Task.WhenAll(
        [
            .. _world.Sites.Select(site => _workload.RunAsync(site, OperationsOfRound, pauseMillisecondsMax: 400)),
            ChangeControlAsync(),
            DisturbAsync(),
        ]);
    }

    /// <summary>The round does not wait for these requests, which may take many seconds in a cut.</summary>
    private async Task ChangeControlAsync()
    {
        for (int i = Random.Next(4); i > 0; i--)
        {
            await _world.PauseAsync(1200);
            _requests.Add(_world.WatchAsync(_workload.ChangeControlAsync(_world.Pick(_world.Sites))));
        }
    }

    private async Task DisturbAsync()
    {
        for (int i = 0; i < 4; i++)
        {
            await _world.PauseAsync(1200);
            var site = _world.Pick(_world.Sites);
            var other = _world.Pick(_world.Sites.FindAll(one => one != site));
            switch (Random.Next(12))
            {
                case 0:
                    _world.Network.Isolate(site);
                    break;
                case 1:
                    _world.Network.Cut(site, other);
                    break;
                case 2:
                    _world.Network.CutOneWay(site, other);
                    break;
                case 3 or 4:
                    _world.Network.Heal();
                    break;
                case 5 or 6 when _hasWrongClocks:
                    site.Clock.Error = TimeSpan.FromMinutes(_world.Pick([0, 3, 20, 300]) * _world.Pick([-1, 1]));
                    _world.Trace($"the clock of {site.Name} is wrong by {site.Clock.Error}");
                    break;
                case 7:
                    await site.ExpireFeedAsync();
                    break;
                case 8:
                    await site.StopAsync();
                    await _world.PauseAsync(500);
                    site.Start();
                    break;
            }

            if (_restores && !_backups.ContainsKey(site))
            {
                _world.Trace($"backup of {site.Name}");
                _backups[site] = Random.Next(2) == 0 ? site.BackUp() : site.Snapshot();
            }
        }
    }

    /// <summary>A site notes how far its peers are, and purges once both of its clocks have seen a week pass.</summary>
    private async Task PassWeeksAsync()
    {
        // The peers refuse a backup that is older than a purge, also if the site has been restoring since.
        _backups.Clear();
        await (_world.Sites.Exists(one => one.Restores > 0) ? ResumeAsync() : Task.CompletedTask);
        if (Random.Next(2) == 0)
        {
            _world.Network.Heal();
            await _world.PauseAsync(4000);
        }

        for (int week = 0; week < 3; week++)
        {
            _world.Leap(TimeSpan.FromDays(8));
            await _world.PauseAsync(1500);
        }
    }

    private async Task RestoreAsync()
    {
        if (_backups.Count == 0)
        {
            return;
        }

        // One site at a time is restored.
        var (site, backup) = _world.Pick(_backups.ToList());
        bool losesWrites = Random.Next(2) == 0;
        await (!losesWrites || _world.Sites.Exists(one => one.Restores > 0) ? ResumeAsync() : Task.CompletedTask);
        if (!losesWrites)
        {
            await new SiteChecks(_world).RestAsync();
        }

        _backups.Remove(site);
        await site.StopAsync();
        await _world.PauseAsync(1000);
        await site.RestoreAsync(backup, losesWrites);
        if (backup.IsSnapshot)
        {
            await StartRolledBackAsync(site, areEqual: !losesWrites);
            return;
        }

        site.Start();
    }

    /// <summary>Nothing marks a snapshot as old, so the site accepts writes until it reaches a peer.</summary>
    /// <param name="areEqual">Whether all sites had the same buckets and settings before.</param>
    private async Task StartRolledBackAsync(SimulatedSite site, bool areEqual)
    {
        _rollbacks++;
        _world.Network.Isolate(site);
        site.Start();
        await _workload.RunAsync(site, _world.Pick([0, 2 * OperationsOfRound]), pauseMillisecondsMax: 50);
        if (Random.Next(3) == 0)
        {
            await site.ExpireFeedAsync();
        }

        if (areEqual)
        {
            var peer = _world.Sites.Find(one => one != site)!;
            string before = await peer.DescribeControlAsync();
            _world.Network.Heal();
            await _world.Time.WaitAsync(TimeSpan.FromSeconds(4));
            SiteWorld.Demand(
                before == await peer.DescribeControlAsync(),
                $"the rollback of {site.Name} changes the buckets or settings of {peer.Name}");
        }
    }

    /// <summary>Heals the network, gives the group a primary, and waits until restored sites accept writes.</summary>
    private async Task ResumeAsync()
    {
        _world.Network.Heal();
        await Task.WhenAll(_requests);
        await _world.UntilAsync("the group has one primary, and all sites accept writes", async () =>
        {
            var views = await Task.WhenAll(_world.Sites.Select(site => site.ReadViewAsync()));
            if (views.Any(view => views.Any(other => IsUndetected(view, other))))
            {
                return false;
            }

            bool agree = views.DistinctBy(view => (view.Group.Epoch, view.Group.Primary)).Count() == 1;
            if (agree && !views.Any(view => view.IsDeciding))
            {
                await TryPromoteAsync(_world.Pick(_world.Sites));
                return false;
            }

            return agree && views.All(view => view.State.RestoredFrom is null);
        });
    }

    private static bool IsUndetected(GroupView site, GroupView peer) =>
        peer.Marks.Seen.GetValueOrDefault(site.State.Site)?.IsAfter(
            site.State.Restores, site.Marks.Issued.GetValueOrDefault(peer.State.Site)?.Count ?? 0) == true;

    private async Task TryPromoteAsync(SimulatedSite site)
    {
        try
        {
            await site.Node.Administration.PromoteAsync(default);
            _world.Trace($"{site.Name} is promoted");
        }
        catch (Ambry.Sites.SiteRefusedException refusal)
        {
            _world.Trace($"{site.Name} is not promoted: {refusal.Message}");
        }
    }
}
