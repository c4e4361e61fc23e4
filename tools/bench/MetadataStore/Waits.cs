namespace Ambry.Bench.MetadataStore;

/// <summary>How long operations took. One thread at a time.</summary>
internal sealed class Waits
{
    private readonly List<double> _milliseconds = [];
    private bool _isSorted;

    public int Count => _milliseconds.Count;

    public double Worst => _milliseconds.Count == 0 ? 0 : _milliseconds.Max();

    public void Add(TimeSpan wait)
    {
        _milliseconds.Add(wait.TotalMilliseconds);
        _isSorted = false;
    }

    public void Add(Waits other)
    {
        _milliseconds.AddRange(other._milliseconds);
        _isSorted = false;
    }

    /// <summary>The latency in milliseconds at a quantile from 0 to 1.</summary>
    public double At(double part)
    {
        if (!_isSorted)
        {
            _milliseconds.Sort();
            _isSorted = true;
        }

        return _milliseconds.Count == 0 ? 0 : _milliseconds[(int)((_milliseconds.Count - 1) * part)];
    }
}
