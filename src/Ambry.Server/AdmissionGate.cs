using System.Collections.Concurrent;
using Ambry.Protocol;

namespace Ambry.Server;

/// <summary>
/// Limits the requests and bytes in flight. Once more than half of a limit is used, a tenant (account and container) is
/// limited to its share of seven eighths; the last eighth is kept for new tenants. The last sixteenth of the requests
/// is kept for those without content, so that deletes get through. Thread safe without a lock: the totals are exact,
/// and requests that enter at the same moment may pass a tenant's share together.
/// </summary>
internal sealed class AdmissionGate(int requestsMax, long bytesMax)
{
    // Each tenant may have this many requests in flight regardless of its share.
    internal const int RequestsFloor = 4;
    internal const long BytesFloor = 2L * BlobLimits.MaxContentBytes;

    private readonly ConcurrentDictionary<uint, Tenant> _tenants = [];
    private long _total;
    private int _activeTenants;
    private int _addedTenants;

    public int Requests => Use.Read(ref _total).Requests;

    public long Bytes => Use.Read(ref _total).Bytes;

    /// <summary>The number of tenants with requests in flight.</summary>
    public int Tenants => Volatile.Read(ref _activeTenants);

    /// <summary>The number of tenants in memory, about twice the limit of requests at most.</summary>
    public int KnownTenants => _tenants.Count;

    public static uint TenantOf(BlobId id) => ((uint)id.Account << 16) | id.Container;

    /// <summary>Always admits a sole request, so that one larger than the limit is served too.</summary>
    /// <param name="hasContent">Whether the request transfers content, which has lower priority than deletes.</param>
    public bool TryEnter(uint tenant, long bytes, bool hasContent)
    {
        Use total;
        do
        {
            total = Use.Read(ref _total);
            if (total.Requests >= Math.Min(requestsMax, Use.RequestsMax)
                || (total.Requests > 0 && total.Bytes + bytes > bytesMax)
                || (hasContent && !HasPlace(total, tenant, bytes)))
            {
                return false;
            }
        }
        while (Interlocked.CompareExchange(ref _total, total.Word + Use.WordOf(bytes), total.Word) != total.Word);

        Count(tenant, bytes);
        return true;
    }

    public void Exit(uint tenant, long bytes)
    {
        if (Interlocked.Add(ref _tenants[tenant].Word, -Use.WordOf(bytes)) == 0)
        {
            Interlocked.Decrement(ref _activeTenants);
        }

        Interlocked.Add(ref _total, -Use.WordOf(bytes));
    }

    private void Count(uint id, long bytes)
    {
        while (true)
        {
            Tenant tenant = _tenants.TryGetValue(id, out Tenant? known) ? known : Add(id);
            long after = Interlocked.Add(ref tenant.Word, Use.WordOf(bytes));
            if (after == Use.WordOf(bytes))
            {
                Interlocked.Increment(ref _activeTenants);
            }

            if (after > 0)
            {
                return;
            }

            _tenants.TryRemove(KeyValuePair.Create(id, tenant));
        }
    }

    /// <summary>Removes the idle tenants whenever as many were added as requests may be in flight.</summary>
    private Tenant Add(uint id)
    {
        if (Interlocked.Increment(ref _addedTenants) % requestsMax == 0)
        {
            foreach (var pair in _tenants)
            {
                if (Interlocked.CompareExchange(ref pair.Value.Word, long.MinValue, 0) == 0)
                {
                    _tenants.TryRemove(pair);
                }
            }
        }

        return _tenants.GetOrAdd(id, static _ => new Tenant());
    }

    private bool HasPlace(Use total, uint id, long bytes)
    {
        if (total.Requests >= requestsMax - (requestsMax / 16))
        {
            return false;
        }

        bool isBusy = 2L * total.Requests >= requestsMax || 2 * (total.Bytes + bytes) > bytesMax;
        Use use = isBusy && _tenants.TryGetValue(id, out Tenant? tenant) ? Use.Read(ref tenant.Word) : default;
        return use.Word <= 0 || (use.Requests < Math.Max(RequestsFloor, ShareOf(requestsMax))
            && use.Bytes + bytes <= Math.Max(BytesFloor, ShareOf(bytesMax)));
    }

    private long ShareOf(long limit) => (limit - (limit / 8)) / Math.Max(1, Tenants);

    /// <summary>A number of requests and their bytes in one word, so that both change at once.</summary>
    private readonly record struct Use(long Word)
    {
        public const int RequestsMax = (1 << RequestBits) - 1;

        private const int RequestBits = 20;

        public int Requests => (int)(Word & RequestsMax);

        public long Bytes => Word >> RequestBits;

        public static Use Read(ref long word) => new(Volatile.Read(ref word));

        /// <summary>The word of one request.</summary>
        public static long WordOf(long bytes) => (bytes << RequestBits) + 1;
    }

    private sealed class Tenant
    {
        private long _word;

        /// <summary>Its <see cref="Use"/>. Negative for good once the tenant is being removed.</summary>
        public ref long Word => ref _word;
    }
}

/// <summary>
/// An admitted request and the resources of its response. Disposing releases them and exits the gate, once.
/// </summary>
internal sealed class Admitted(AdmissionGate gate, uint tenant, long bytes) : IAdmittedMemory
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
        Interlocked.Exchange(ref _held, null)?.Dispose();
        EndAdmission();
    }

    public void EndAdmission()
    {
        if (Interlocked.Exchange(ref _left, 1) == 0)
        {
            gate.Exit(tenant, bytes);
        }
    }
}
