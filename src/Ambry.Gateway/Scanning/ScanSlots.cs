using Ambry.Access;

namespace Ambry.Gateway.Scanning;

/// <summary>
/// Counts the connections to one scanner. One bucket or caller gets at most half, so its slow clients do not stop the
/// others' uploads. The last sixteenth is the root's. Thread safe, guarded by <c>_gate</c>.
/// </summary>
internal sealed class ScanSlots(int countMax)
{
    private readonly Lock _gate = new();
    private readonly FairShares _callers = new(countMax);
    private readonly Dictionary<(string Bucket, bool IsRoot), int> _byBucket = [];
    private readonly Dictionary<ScanRequest, FairShares.Share> _taken = new(ReferenceEqualityComparer.Instance);

    public bool TryTake(ScanRequest request)
    {
        lock (_gate)
        {
            var bucket = (request.Bucket, request.Caller.IsRoot);
            int own = _byBucket.GetValueOrDefault(bucket);
            if (_taken.Count >= countMax - (bucket.IsRoot ? 0 : countMax / 16) || 2 * own >= countMax
                || _callers.TryTake(request.Caller) is not { } share)
            {
                return false;
            }

            _taken.Add(request, share);
            _byBucket[bucket] = own + 1;
            return true;
        }
    }

    public void Return(ScanRequest request)
    {
        lock (_gate)
        {
            var bucket = (request.Bucket, request.Caller.IsRoot);
            _taken.Remove(request, out var share);
            share!.Dispose();
            if (--_byBucket[bucket] == 0)
            {
                _byBucket.Remove(bucket);
            }
        }
    }
}
