namespace Ambry.Faults.Load;

/// <summary>
/// All clients of a run. The waits of a struck machine's own clients are kept apart, because they last as long as the
/// fault. Thread safe; owns the connections.
/// </summary>
internal sealed class ClientGroups : IDisposable
{
    private readonly ClientGroup[] _groups;

    /// <param name="failsOver">Whether a client moves to the next gateway after a failure.</param>
    public ClientGroups(IReadOnlyList<S3Endpoint> gateways, bool failsOver, TimeProvider time)
    {
        _groups =
        [
            .. gateways.Select((own, index) => new ClientGroup(
                gateways.Count > 1 ? own.Node : null,
                new S3Client(failsOver ? [.. gateways.Skip(index), .. gateways.Take(index)] : [own], time),
                new WaitMeter(time))),
        ];
    }

    public int Count => _groups.Length;

    /// <summary>The time since the last response to any client.</summary>
    public TimeSpan Silence => _groups.Min(group => group.Waits.Silence);

    /// <summary>The waits of all groups, by fault name.</summary>
    public IReadOnlyList<(string Name, Waits Longest)> Result =>
    [
        .. _groups.SelectMany(group => group.Waits.Result)
            .GroupBy(row => row.Name, row => row.Longest)
            .OrderBy(rows => rows.Key, StringComparer.Ordinal)
            .Select(rows => (rows.Key, new Waits(
                rows.Sum(row => row.Reads),
                rows.Max(row => row.Read),
                rows.Sum(row => row.Writes),
                rows.Max(row => row.Write)))),
    ];

    /// <summary>Spreads numbered clients over the groups.</summary>
    public ClientGroup Of(int client) => _groups[client % _groups.Length];

    /// <summary>Starts the window of a fault.</summary>
    public void Begin(string fault, params IReadOnlyList<string> struck)
    {
        foreach (ClientGroup group in _groups)
        {
            group.Waits.Begin(struck.Contains(group.Machine) ? $"{fault}, own clients" : fault);
        }
    }

    /// <summary>The longest wait during these faults, without the clients of the struck machines.</summary>
    public TimeSpan LongestOf(IReadOnlyCollection<string> faults) => Result
        .Where(row => faults.Contains(row.Name))
        .SelectMany(row => (TimeSpan[])[row.Longest.Read, row.Longest.Write])
        .DefaultIfEmpty()
        .Max();

    /// <summary>Moves every client back to its own gateway.</summary>
    public void FailBack() => Array.ForEach(_groups, group => group.S3.FailBack());

    public void Dispose() => Array.ForEach(_groups, group => group.S3.Dispose());
}
