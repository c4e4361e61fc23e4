using Ambry.Sites;

namespace Ambry.Testing.Simulation.Sites;

/// <summary>
/// The calls between simulated sites: delayed, cut in one direction or both, with lost replies and answers that break
/// off. A site's name is also its fingerprint and its first address. For one thread only.
/// </summary>
internal sealed class SiteNetwork(SiteWorld world)
{
    private readonly HashSet<(string Caller, string Called)> _cuts = [];

    public Dictionary<string, SimulatedSite> Listeners { get; } = [];

    public int DelayMillisecondsMax { get; set; } = 40;

    /// <summary>The share of the replies that are lost, and of those that break off.</summary>
    public double LossRate { get; set; }

    /// <summary>Receives each operation with its answer, and returns the length after which that breaks off.</summary>
    public Func<string, byte[], int?>? BreaksAt { get; set; }

    /// <summary>Receives each operation that a site has carried out. The reply waits for the result.</summary>
    public Func<string, Task>? BeforeReply { get; set; }

    /// <summary>The site whose pulls and scans get no answer.</summary>
    public SimulatedSite? Stalled { get; set; }

    public bool IsCut => _cuts.Count > 0;

    public void CutOneWay(SimulatedSite caller, SimulatedSite called)
    {
        world.Trace($"cut from {caller.Name} to {called.Name}");
        _cuts.Add((caller.Name, called.Name));
    }

    public void Cut(SimulatedSite one, SimulatedSite other)
    {
        CutOneWay(one, other);
        CutOneWay(other, one);
    }

    public void Isolate(SimulatedSite site) =>
        world.Sites.Where(other => other != site).ToList().ForEach(other => Cut(site, other));

    public void Heal()
    {
        world.Trace("healed");
        _cuts.Clear();
    }

    /// <param name="stopped">Ends the process that uses the link.</param>
    public ISiteLink LinkOf(string name, CancellationToken stopped) => new Link(this, name, stopped);

    private async Task<Stream> CallAsync(
        string caller, string address, string operation, byte[] request, CancellationToken token)
    {
        await TravelAsync(caller, address, token);
        var called = Listeners[address];
        var (stopped, output) = (called.Stopped, new MemoryStream());
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, stopped);
        IOException? refusal = null;
        try
        {
            either.Token.ThrowIfCancellationRequested();
            await called.Node.Service.AnswerAsync(caller, operation, request, output, either.Token);
        }
        catch (IOException fault)
        {
            refusal = fault;
        }
        catch (Exception fault) when (fault is not OperationCanceledException)
        {
            world.Fail(fault);
            throw;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested && stopped.IsCancellationRequested)
        {
            throw new IOException("the process has ended");
        }

        await (BeforeReply?.Invoke(operation) ?? Task.CompletedTask);
        await TravelAsync(caller, address, token);
        while (Stalled?.Name == caller && operation is "pull" or "scan")
        {
            await world.Time.WaitAsync(TimeSpan.FromMilliseconds(100), token);
        }

        byte[] answer = output.ToArray();
        int? breaksAt = refusal is not null ? answer.Length
            : world.Random.NextDouble() < LossRate ? world.Random.Next(answer.Length + 1)
            : BreaksAt?.Invoke(operation, answer);
        return stopped.IsCancellationRequested || world.Random.NextDouble() < LossRate
            ? throw new IOException("the reply is lost")
            : refusal is not null && answer.Length == 0 ? throw new SiteRefusedException(refusal.Message)
            : breaksAt is { } length ? new BrokenAnswer(answer, length)
            : new MemoryStream(answer);
    }

    private async Task TravelAsync(string caller, string address, CancellationToken token)
    {
        await world.Time.WaitAsync(TimeSpan.FromMilliseconds(1 + world.Random.Next(DelayMillisecondsMax)), token);
        if (_cuts.Contains((caller, address)))
        {
            // Most cuts end a call soon; a few leave it to the caller's limit.
            int milliseconds = world.Random.Next(100) == 0 && LossRate > 0 ? 60_000 : world.Random.Next(500);
            await world.Time.WaitAsync(TimeSpan.FromMilliseconds(milliseconds), token);
            throw new IOException("the link is cut");
        }
    }

    private sealed class Link(SiteNetwork network, string name, CancellationToken stopped) : ISiteLink
    {
        public string Address => network.Listeners[name].Address;

        public ValueTask<string> GetFingerprintAsync(CancellationToken token) => new(name);

        public ValueTask<Stream> CallAsync(
            string address, string fingerprint, string operation, byte[] request, CancellationToken token) =>
            new(stopped.IsCancellationRequested || address != network.Listeners[fingerprint].Address
                ? Task.FromException<Stream>(new IOException("there is no connection"))
                : network.CallAsync(name, fingerprint, operation, request, token));
    }

    private sealed class BrokenAnswer(byte[] answer, int length) : MemoryStream(answer, 0, length)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            Position < Length
                ? base.ReadAsync(buffer, cancellationToken)
                : ValueTask.FromException<int>(new IOException("the answer breaks off"));
    }
}
