using System.Collections.Concurrent;
using Ambry.Testing.Linearizability;

namespace Ambry.Faults.Load;

/// <summary>
/// Clients that conditionally update a few keys, then check that the history is linearizable. They switch to new keys
/// every minute, so that each history stays short enough to search. Used once.
/// </summary>
internal sealed class NameLoad(ClientGroups clients, string bucket, int seed, TimeProvider time)
{
    private const int ViolationsMax = 10;
    private const int OpenOutcomesMax = 12;

    private static readonly TimeSpan Generation = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Think = TimeSpan.FromMilliseconds(25);

    private readonly ConcurrentQueue<string> _faults = [];
    private readonly ConcurrentQueue<string> _violations = [];
    private int _operations;

    /// <summary>Responses that violate a guarantee.</summary>
    public IReadOnlyCollection<string> Faults => _faults;

    /// <summary>Histories that are not linearizable.</summary>
    public IReadOnlyCollection<string> Violations => _violations;

    /// <inheritdoc cref="RunOptions.Pace"/>
    public TimeSpan Pace { get; init; }

    public int Operations => Volatile.Read(ref _operations);

    /// <summary>Runs until cancelled, and completes when the last history is checked.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var store = new HttpRegisterStore(new LoadBalancer(clients, time), bucket);
        Task checking = Task.CompletedTask;
        for (int number = 0; !stop.IsCancellationRequested; number++)
        {
            var load = new RegisterLoad(store, seed + (number * 100), $"names/{number:D4}/")
            {
                Think = Think + Pace,
                OpenOutcomesMax = OpenOutcomesMax,
            };
            using (var end = CancellationTokenSource.CreateLinkedTokenSource(stop))
            {
                end.CancelAfter(Generation);
                await load.RunAsync(end.Token);
            }

            await load.ReadAllAsync();
            await checking;

            // The search is CPU-bound and does not use the cluster.
            checking = Task.Run(() => Check(load), CancellationToken.None);
        }

        await checking;
    }

    private void Check(RegisterLoad load)
    {
        Interlocked.Add(ref _operations, load.Operations);
        foreach (string fault in load.Faults)
        {
            _faults.Enqueue($"{time.GetUtcNow():HH:mm:ss} {fault}");
        }

        try
        {
            foreach (string violation in load.FindViolations().Take(ViolationsMax))
            {
                _violations.Enqueue(violation);
            }
        }
        catch (InvalidOperationException tooLarge)
        {
            _violations.Enqueue(tooLarge.Message);
        }
    }
}
