using System.Collections.Immutable;
using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>The data centres from which an operator has paused pulling. Thread safe.</summary>
internal sealed class PauseSwitch
{
    private readonly Lock _gate = new();
    private volatile bool _all;
    private volatile ImmutableHashSet<byte> _some = [];

    public bool IsPaused(DataCenterId from) => _all || _some.Contains(from.Value);

    /// <param name="from">Null for all. Resuming all also clears individual pauses.</param>
    public void Set(DataCenterId? from, bool isPaused)
    {
        lock (_gate)
        {
            if (from is { } one)
            {
                _some = isPaused ? _some.Add(one.Value) : _some.Remove(one.Value);
                return;
            }

            _all = isPaused;
            if (!isPaused)
            {
                _some = [];
            }
        }
    }
}
