using System.Runtime.InteropServices;
using Ambry.Protocol;

namespace Ambry.Server;

/// <summary>
/// Limits the requests and bytes in flight. Once more than half of a limit is used, a tenant (account and container) is
/// limited to its share of seven eighths; the last eighth is kept for new tenants. The last sixteenth of the requests
/// is kept for those without content, so that deletes get through. Idle tenants are removed, so the requests in flight
/// bound memory. Thread safe.
/// </summary>
internal sealed class AdmissionGate(int requestsMax, long bytesMax)
{
    // Each tenant may have this many requests in flight regardless of its share.
    internal const int RequestsFloor = 4;
    internal const long BytesFloor = 2L * BlobLimits.MaxContentBytes;

    private readonly Lock _gate = new();
    private readonly Dictionary<uint, Use> _tenants = [];
    private int _requests;
    private long _bytes;

    public int Requests
    {
        get
        {
            lock (_gate)
            {
                return _requests;
            }
        }
    }

    public long Bytes
    {
        get
        {
            lock (_gate)
            {
                return _bytes;
            }
        }
    }

    /// <summary>The number of tenants with requests in flight.</summary>
    public int Tenants
    {
        get
        {
            lock (_gate)
            {
                return _tenants.Count;
            }
        }
    }

    public static uint TenantOf(BlobId id) => ((uint)id.Account << 16) | id.Container;

    /// <summary>Always admits a sole request, so that one larger than the limit is served too.</summary>
    /// <param name="hasContent">Whether the request transfers content, which has lower priority than deletes.</param>
    public bool TryEnter(uint tenant, long bytes, bool hasContent)
    {
        lock (_gate)
        {
            if (_requests >= requestsMax || (_requests > 0 && _bytes + bytes > bytesMax)
                || (hasContent && !HasPlaceLocked(tenant, bytes)))
            {
                return false;
            }

            ref Use use = ref CollectionsMarshal.GetValueRefOrAddDefault(_tenants, tenant, out _);
            use = new Use(use.Requests + 1, use.Bytes + bytes);
            _requests++;
            _bytes += bytes;
            return true;
        }
    }

    public void Exit(uint tenant, long bytes)
    {
        lock (_gate)
        {
            Use use = _tenants[tenant];
            if (use.Requests == 1)
            {
                _tenants.Remove(tenant);
            }
            else
            {
                _tenants[tenant] = new Use(use.Requests - 1, use.Bytes - bytes);
            }

            _requests--;
            _bytes -= bytes;
        }
    }

    private bool HasPlaceLocked(uint tenant, long bytes)
    {
        if (_requests >= requestsMax - (requestsMax / 16))
        {
            return false;
        }

        bool isBusy = 2L * _requests >= requestsMax || 2 * (_bytes + bytes) > bytesMax;
        if (!isBusy || !_tenants.TryGetValue(tenant, out Use use))
        {
            return true;
        }

        return use.Requests < Math.Max(RequestsFloor, ShareOf(requestsMax))
            && use.Bytes + bytes <= Math.Max(BytesFloor, ShareOf(bytesMax));
    }

    private long ShareOf(long limit) => (limit - (limit / 8)) / _tenants.Count;

    private readonly record struct Use(int Requests, long Bytes);
}

/// <summary>
/// An admitted request and the resources of its response. Disposing releases them and exits the gate, once.
/// </summary>
internal sealed class Admitted(AdmissionGate gate, uint tenant, long bytes) : System.Buffers.IMemoryOwner<byte>
{
    private IDisposable? _held;
    private int _left;

    /// <summary>Unused: the response holds its own slices.</summary>
    public Memory<byte> Memory => Memory<byte>.Empty;

    /// <summary>Takes ownership of the response's resources.</summary>
    public Admitted Holding(IDisposable? held)
    {
        _held = held;
        return this;
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _left, 1) == 0)
        {
            _held?.Dispose();
            gate.Exit(tenant, bytes);
        }
    }
}
