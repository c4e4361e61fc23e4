namespace Ambry.ClusterMap;

/// <summary>
/// This process's newest cluster view. An operation reads <see cref="Current"/> once and uses that view throughout.
/// Thread safe; the version only increases.
/// </summary>
public sealed class LiveClusterMap(ClusterView first)
{
    private readonly Lock _gate = new();
    private volatile ClusterView _current = first;

    public ClusterView Current => _current;

    /// <summary>Installs a view. Returns false if it is not newer than the current one.</summary>
    public bool TryAdvance(ClusterView next)
    {
        lock (_gate)
        {
            if (next.Layout.Version <= _current.Layout.Version)
            {
                return false;
            }

            _current = next;
            return true;
        }
    }
}
