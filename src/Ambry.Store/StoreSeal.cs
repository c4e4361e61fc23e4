namespace Ambry.Store;

/// <summary>Decides from the used capacity whether a store accepts new blobs. Thread safe.</summary>
internal sealed class StoreSeal(StoreServices services, IndexedLog data)
{
    // The thresholds of LinkedIn's Ambry: client writes stop while deletes and replication still have room.
    private const double SealAbove = 0.95;
    private const double UnsealBelow = 0.90;

    // Replicated blobs stop while deletes still have room. A store that is full of blobs deleted elsewhere must record
    // those deletes before compaction can free space.
    private const double FullAbove = 0.98;

    private readonly Lock _gate = new();
    private volatile bool _sealed;

    public bool HasRoomForReplicated(int contentBytes) =>
        data.UsedBytes + contentBytes <= (services.Options.CapacityBytes + services.Options.SlackBytes) * FullAbove;

    /// <summary>Seals or unseals the store, and returns whether it is sealed for clients.</summary>
    public bool Refresh()
    {
        long used = data.UsedBytes;
        if (!_sealed && used <= services.Options.CapacityBytes * SealAbove)
        {
            return false;
        }

        bool before;
        bool now;
        lock (_gate)
        {
            before = _sealed;
            now = used > services.Options.CapacityBytes * (before ? UnsealBelow : SealAbove);
            _sealed = now;
        }

        if (now && !before)
        {
            Log.Sealed(services.Logger, services.Name, used, services.Options.CapacityBytes);
        }
        else if (before && !now)
        {
            Log.Unsealed(services.Logger, services.Name, used, services.Options.CapacityBytes);
        }

        return now;
    }
}
