using System.Security.Cryptography;
using Ambry.Configuration;

namespace Ambry.Node.Formation;

/// <summary>Sends a request to a machine that has the root keys.</summary>
/// <exception cref="IOException">It has not answered. The message continues a sentence about the machine.</exception>
internal delegate Task<FormationReply> AskMachine(
    LineMachine machine, FormationRequest request, CancellationToken token);

/// <summary>
/// One machine's part in forming a cluster. An empty machine takes the seed of any formed machine of its line. Only the
/// line's first machine creates a seed, and only if all machines were empty at one moment: each has answered twice with
/// the same epoch. A machine ends its epoch before it asks for a seed, and a seed is handed out only once it is
/// durable. So no other seed exists then, on a disk or on its way.
/// Answers are thread safe, guarded by <c>_lock</c>. One caller at a time takes steps.
/// </summary>
internal sealed class MachineFormation(ClusterLine line, LineMachine self)
{
    private readonly Lock _lock = new();
    private EmptyMachine? _empty;
    private IFormedMachine? _formed;

    /// <summary>Raised for each request of a machine that has the root keys.</summary>
    public event Action<FormationRequest>? Asked;

    /// <summary>Declares that this machine's folders are all readable and empty.</summary>
    /// <param name="settings">See <see cref="EmptyMachine.Terms"/>.</param>
    public void BeginEmpty(IReadOnlyList<string> settings, IReadOnlyList<OfferedDisk> disks) =>
        SetEmpty(new EmptyMachine(NewEpoch(), [.. line.Urls, .. settings], disks));

    /// <summary>Starts handing out the seed of the running process; null stops it.</summary>
    public void Serve(IFormedMachine? formed)
    {
        lock (_lock)
        {
            _formed = formed;
        }
    }

    public async Task<FormationReply> AnswerAsync(FormationRequest request, CancellationToken token)
    {
        Asked?.Invoke(request);
        IFormedMachine? formed;
        lock (_lock)
        {
            formed = _formed;
            if (formed is null)
            {
                return new(self.Name, _empty is null ? MachineState.Starting : MachineState.Empty) { Empty = _empty };
            }
        }

        return new(self.Name, MachineState.Formed)
        {
            Formed = formed.Describe(),
            Seed = request.WantsSeed ? await formed.ReadSeedAsync(request.Machine, token) : null,
        };
    }

    /// <summary>
    /// Asks the other machines once. Call it after <see cref="BeginEmpty"/> until it returns a seed; the machine then
    /// no longer counts as empty.
    /// </summary>
    /// <param name="create">Makes the seed of a new cluster from the disks of all machines.</param>
    public async Task<FormationStep> StepAsync(
        AskMachine ask,
        Func<IReadOnlyList<(LineMachine Machine, IReadOnlyList<OfferedDisk> Disks)>, ClusterSeed> create,
        CancellationToken token)
    {
        EmptyMachine own = _empty ?? throw new InvalidOperationException("The machine is not empty.");
        Answer[] answers = await AskAllAsync(ask, token);
        if (Array.FindAll(answers, answer => answer.Reply?.Formed is not null) is { Length: > 0 } formed)
        {
            return await JoinAsync(own, formed, ask, token);
        }

        string[] waits = [.. answers.Select(answer => Explain(own, answer)).OfType<string>()];
        if (waits.Length > 0 || line.Machines[0].Name != self.Name)
        {
            return new(waits is [] ? [$"{line.Machines[0].Name} is about to create the cluster"] : waits);
        }

        Answer[] again = await AskAllAsync(ask, token);
        string[] changed =
        [
            .. answers.Zip(again).Where(pair => pair.First.Reply!.Empty!.Epoch != pair.Second.Reply?.Empty?.Epoch)
                .Select(pair => Explain(own, pair.Second) ?? $"{pair.First.Machine.Name} has just restarted"),
        ];
        if (changed.Length > 0)
        {
            return new(changed);
        }

        SetEmpty(null);
        return new([])
        {
            Seed = create([(self, own.Disks), .. again.Select(answer => (answer.Machine, answer.Reply!.Empty!.Disks))]),
        };
    }

    private static string NewEpoch() => RandomNumberGenerator.GetHexString(32, lowercase: true);

    /// <summary>Null for an empty machine with the same terms.</summary>
    private static string? Explain(EmptyMachine own, Answer answer)
    {
        string name = answer.Machine.Name;
        if (answer.Reply?.Empty is not { } other)
        {
            return $"{name} {answer.Fault ?? "is starting"}";
        }

        string?[] differences =
        [
            other.Terms.Except(own.Terms).FirstOrDefault() is { } extra ? $"only it has {extra}" : null,
            own.Terms.Except(other.Terms).FirstOrDefault() is { } lacking ? $"only this machine has {lacking}" : null,
        ];
        return differences is [null, null]
            ? null
            : $"{name} has a different command line: {string.Join(", and ", differences.OfType<string>())}";
    }

    private async Task<FormationStep> JoinAsync(
        EmptyMachine own, Answer[] formed, AskMachine ask, CancellationToken token)
    {
        if (formed.DistinctBy(answer => answer.Reply!.Formed!.Cluster).Skip(1).Any())
        {
            IEnumerable<string> places =
                formed.Select(answer => $"{answer.Machine.Name} is in {answer.Reply!.Formed!.Cluster}");
            return new([$"the URLs name machines of different clusters: {string.Join(", ", places)}"]);
        }

        Answer newest = formed.MaxBy(answer => (answer.Reply!.Formed!.Epoch, answer.Reply.Formed.MapVersion))!;
        SetEmpty(null);
        Answer given = await AskAsync(ask, newest.Machine, wantsSeed: true, token);
        if (given.Reply?.Seed is not { } seed)
        {
            SetEmpty(own with { Epoch = NewEpoch() });
            string? cause = given.Reply?.Refusal is { } refusal ? $"refuses this machine: {refusal}" : given.Fault;
            return new([$"{given.Machine.Name} {cause ?? "has just restarted"}"]);
        }

        return new([])
        {
            Seed = seed with { HasData = seed.HasData || formed.Any(answer => answer.Reply!.Formed!.HasData) },
            Source = given.Machine,
        };
    }

    private Task<Answer[]> AskAllAsync(AskMachine ask, CancellationToken token) => Task.WhenAll(
        line.Machines.Where(machine => machine.Name != self.Name)
            .Select(machine => AskAsync(ask, machine, wantsSeed: false, token)));

    private async Task<Answer> AskAsync(AskMachine ask, LineMachine machine, bool wantsSeed, CancellationToken token)
    {
        try
        {
            // Two names of one empty process must not count as two machines. Any formed one may give the seed.
            FormationReply reply = await ask(machine, new FormationRequest(self.Name, wantsSeed), token);
            return reply.Machine == machine.Name || reply.Formed is not null
                ? new(machine, reply, null)
                : new(machine, null, $"leads to the process that calls itself {reply.Machine}");
        }
        catch (IOException fault)
        {
            return new(machine, null, fault.Message);
        }
    }

    private void SetEmpty(EmptyMachine? empty)
    {
        lock (_lock)
        {
            _empty = empty;
        }
    }

    private sealed record Answer(LineMachine Machine, FormationReply? Reply, string? Fault);
}

/// <param name="Waits">One sentence for each machine that prevents the formation; empty with a seed.</param>
internal sealed record FormationStep(IReadOnlyList<string> Waits)
{
    public ClusterSeed? Seed { get; init; }

    /// <summary>The machine that gave the seed; null if this one created it.</summary>
    public LineMachine? Source { get; init; }
}

/// <summary>A running machine, as the source of seeds. Thread safe.</summary>
internal interface IFormedMachine
{
    FormedMachine Describe();

    /// <param name="caller">The machine that asks, for the log.</param>
    Task<ClusterSeed> ReadSeedAsync(string caller, CancellationToken token);
}
