using System.Buffers;

namespace Ambry.Router;

/// <summary>Memory for one chunk and its budget reservation. One owner at a time; disposal is idempotent.</summary>
internal sealed class ChunkBuffer : IDisposable
{
    private readonly ByteBudget _budget;
    private readonly int _reservedBytes;
    private IMemoryOwner<byte>? _owner;
    private AheadReservation? _offer;

    private ChunkBuffer(ByteBudget budget, IMemoryOwner<byte> owner, int capacityBytes)
    {
        _budget = budget;
        _owner = owner;
        _reservedBytes = capacityBytes;
        Memory = owner.Memory[..capacityBytes];
    }

    /// <summary>The whole buffer, filled or not; valid until disposal.</summary>
    public Memory<byte> Memory { get; }

    /// <summary>Bytes filled so far.</summary>
    public int Length { get; set; }

    /// <summary>Null for a short-lived buffer. The buffer owns it.</summary>
    public UploadShares.Share? Share { get; set; }

    /// <summary>Null when the budget has no room in time.</summary>
    public static async ValueTask<ChunkBuffer?> RentAsync(
        ByteBudget budget, MemoryPool<byte> pool, int capacityBytes, CancellationToken token)
    {
        return await budget.ReserveAsync(capacityBytes, token)
            ? new ChunkBuffer(budget, pool.Rent(capacityBytes), capacityBytes)
            : null;
    }

    /// <summary>Null when the budget has no room at once.</summary>
    public static ChunkBuffer? TryRent(ByteBudget budget, MemoryPool<byte> pool, int capacityBytes) =>
        budget.TryReserve(capacityBytes)
            ? new ChunkBuffer(budget, pool.Rent(capacityBytes), capacityBytes)
            : null;

    /// <summary>Disposes this buffer. The larger one gets its content and, unless it has one, its share.</summary>
    public void MoveTo(ChunkBuffer? larger)
    {
        if (larger is not null)
        {
            Memory[..Length].CopyTo(larger.Memory);
            larger.Length = Length;
            if (larger.Share is null)
            {
                (larger.Share, Share) = (Share, null);
            }
        }

        Dispose();
    }

    /// <summary>Offers the memory for reclaiming. The buffer must still be disposed.</summary>
    public void Offer(Action callBack)
    {
        Share?.Dispose();
        _offer = new AheadReservation(_reservedBytes, callBack);
        _budget.Offer(_offer);
    }

    public void Dispose()
    {
        IMemoryOwner<byte>? owner = Interlocked.Exchange(ref _owner, null);
        if (owner is not null)
        {
            owner.Dispose();
            _budget.TakeBack(_offer);
            _budget.Release(_reservedBytes);
            Share?.Dispose();
        }
    }
}
