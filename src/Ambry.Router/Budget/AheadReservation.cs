namespace Ambry.Router;

/// <summary>
/// Budget bytes reserved ahead of need, which can be reclaimed. <paramref name="callBack"/> is called at most once,
/// without a lock, when other operations need them, and must ensure that they are released soon.
/// </summary>
internal sealed class AheadReservation(int bytes, Action callBack)
{
    public int Bytes { get; } = bytes;

    /// <summary>Owned by the budget and guarded by its lock. Null unless the bytes can be reclaimed.</summary>
    public LinkedListNode<AheadReservation>? Node { get; set; }

    public void CallBack() => callBack();
}
