using Ambry.Configuration;
using Ambry.Node.Formation;

namespace Ambry.Integration.Tests.Formation;

/// <summary>
/// Machines that form a cluster on one thread. Every request, reply, write and start is an event, and the test chooses
/// their order. A reply stays on its way when its sender is killed.
/// </summary>
internal sealed class FormationWorld
{
    private readonly List<(string Name, Action Run)> _events = [];

    public FormationWorld(params string[] hosts) => Machines = hosts.ToDictionary(host => host, _ => new Machine());

    public Dictionary<string, Machine> Machines { get; }

    public int Created { get; private set; }

    /// <summary>The clusters that the disks hold.</summary>
    public string[] Clusters =>
        [.. Machines.Values.Select(machine => machine.Disk?.ClusterSecret).OfType<string>().Distinct()];

    public bool IsIdle => _events.Count == 0;

    /// <summary>Without a synchronization context, a completed task continues at once on the same thread.</summary>
    public static Task RunAsync(Action test) => Task.Run(test);

    /// <summary>The secret names the cluster.</summary>
    public static ClusterSeed Seed(string cluster) => new(Guid.Empty, [], [], 1, cluster);

    /// <param name="hosts">The hosts in its line; all by default.</param>
    public void Start(string host, params string[] hosts)
    {
        IEnumerable<string> named = hosts is [] ? Machines.Keys : hosts;
        var line = ClusterLine.Parse([.. named.Select(name => $"http://{name}/d")], 9000);
        var process = new MachineFormation(line, line.Machines.Single(machine => machine.Host == host));
        Machines[host].Process = process;
        Machines[host].Life = LiveAsync(host, process);
    }

    public void Kill(string host, bool wipes)
    {
        Machines[host].Process = null;
        Machines[host].Disk = wipes ? null : Machines[host].Disk;
    }

    public void RunOne(Random random) => RunAt(random.Next(_events.Count));

    /// <summary>Runs the oldest events, except those that are held back.</summary>
    public void Run(int count, Predicate<string>? isHeld = null)
    {
        for (int i = 0; i < count && _events.FindIndex(one => isHeld?.Invoke(one.Name) != true) is >= 0 and var at; i++)
        {
            RunAt(at);
        }
    }

    private void RunAt(int index)
    {
        Action run = _events[index].Run;
        _events.RemoveAt(index);
        run();
        Machines.Values.Select(machine => machine.Life?.Exception).OfType<Exception>().ShouldBeEmpty();
    }

    /// <summary>Never completes once the process is killed.</summary>
    private Task WaitAsync(string host, MachineFormation process, string name)
    {
        var turn = new TaskCompletionSource();
        _events.Add((name, () => _ = Machines[host].Process == process && turn.TrySetResult()));
        return turn.Task;
    }

    private async Task LiveAsync(string host, MachineFormation process)
    {
        Machine own = Machines[host];
        if (own.Disk is null)
        {
            process.BeginEmpty([], [new OfferedDisk(19000, 1)]);
            FormationStep step;
            do
            {
                await WaitAsync(host, process, $"{host} steps");
                step = await process.StepAsync(AskAsync, _ => Seed($"cluster {++Created}"), default);
                own.Waits = step.Waits;
            }
            while (step.Seed is null);
            await WaitAsync(host, process, $"{host} writes");
            own.Disk = step.Seed;
        }

        await WaitAsync(host, process, $"{host} opens");
        process.Serve(new Running(own.Disk));

        async Task<FormationReply> AskAsync(LineMachine peer, FormationRequest request, CancellationToken token)
        {
            string topic = request.WantsSeed ? "seed" : "state";
            await WaitAsync(host, process, $"{host} asks {peer.Host} {topic}");
            FormationReply reply = await (Machines[peer.Host].Process?.AnswerAsync(request, token)
                ?? throw new IOException("is down"));
            await WaitAsync(host, process, $"{host} receives {peer.Host} {topic}");
            return reply;
        }
    }

    internal sealed class Machine
    {
        public ClusterSeed? Disk { get; set; }

        public MachineFormation? Process { get; set; }

        public Task? Life { get; set; }

        public IReadOnlyList<string> Waits { get; set; } = [];
    }

    private sealed class Running(ClusterSeed seed) : IFormedMachine
    {
        public FormedMachine Describe() => new(seed.ClusterSecret, 1, seed.HasData);

        public Task<ClusterSeed> ReadSeedAsync(string caller, CancellationToken token) => Task.FromResult(seed);
    }
}
