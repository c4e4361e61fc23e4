namespace Ambry.Control.Cluster;

/// <summary>Collects usage errors, so that one run reports them all. Not thread safe.</summary>
internal sealed class Faults
{
    private readonly List<string> _all = [];

    public bool Any => _all.Count > 0;

    public void Add(string fault) => _all.Add(fault);

    /// <exception cref="UsageException">At least one error was recorded.</exception>
    public void ThrowIfAny()
    {
        if (Any)
        {
            throw new UsageException(Text(_all));
        }
    }

    /// <summary>Formats one error as a line and several as a list.</summary>
    public static string Text(IReadOnlyList<string> faults) => faults.Count == 1
        ? faults[0]
        : $"{faults.Count} faults:\n" + string.Join('\n', faults.Select(fault => $"  {fault}"));
}
