using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Holds a put back from a partition's other replicas until one of those that were full takes it. Refused puts would
/// otherwise fill each disk as soon as it is compacted, and the disks would never have room together. Thread safe.
/// </summary>
internal sealed class RoomCheck
{
    /// <summary>A replica that has begun to hang must not hold up a quorum of the others.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource<bool> _verdict = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly DataNodeId[] _full;
    private readonly ITimer _timer;
    private int _refusals;

    /// <param name="full">Among the put's replicas, and so many that their refusals alone fail it.</param>
    public RoomCheck(DataNodeId[] full, TimeProvider time)
    {
        _full = full;
        _timer = time.CreateTimer(_ => _verdict.TrySetResult(true), null, WaitMax, Timeout.InfiniteTimeSpan);
    }

    public Task<bool> MaySendAsync(DataNodeId node) => _full.Contains(node) ? Task.FromResult(true) : _verdict.Task;

    public void Report(PeerError error)
    {
        bool mayHaveRoom = error != PeerError.PartitionReadOnly;
        if (mayHaveRoom || Interlocked.Increment(ref _refusals) == _full.Length)
        {
            _timer.Dispose();
            _verdict.TrySetResult(mayHaveRoom);
        }
    }
}
