using Ambry.Protocol;
using Ambry.Store;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>
/// Rotates passes among a disk's stores: an interrupted pass first, then the store whose last pass is the oldest. A
/// store's passes start at least an interval apart. A file in each store's folder keeps its pass over a restart, unless
/// the pass takes a single step. Not thread safe.
/// </summary>
internal sealed class StoreRotation(
    HostedDisk disk, string fileName, TimeSpan interval, TimeProvider time, ILogger logger)
{
    private readonly Dictionary<HostedReplica, StorePass> _passes = [];
    private StorePass? _current;
    private long _turns;
    private long _savedAt = time.GetTimestamp();

    /// <summary>Called once for each opening of a store, with its last pass.</summary>
    public Action<StorePass>? Loaded { get; init; }

    /// <summary>The running pass, or else the next due one, which then starts. Null if none is due.</summary>
    public async ValueTask<StorePass?> NextAsync(CancellationToken token)
    {
        if (_current is { IsOpen: true, IsUnderWay: true })
        {
            return _current;
        }

        await LoadAsync(token);
        DateTimeOffset now = time.GetUtcNow();

        // A time in the future means that the clock was set back.
        _current = _passes.Values
            .Where(pass => pass.IsOpen
                && (pass.IsUnderWay || pass.IsDue || now < pass.BeganAt || now - pass.BeganAt >= interval))
            .MinBy(pass => (!pass.IsUnderWay, pass.Turn, pass.BeganAt));
        _current?.Turn = ++_turns;
        if (_current is { IsUnderWay: false } next)
        {
            (next.BeganAt, next.IsUnderWay, next.IsDue, next.Position) = (now, true, false, []);
        }

        return _current;
    }

    /// <summary>Records a step of the running pass.</summary>
    public async ValueTask OnStepAsync(long[] position, bool endsPass)
    {
        StorePass pass = _current ?? throw new InvariantViolationException("a step belongs to a pass");
        (pass.Position, pass.IsUnderWay) = (position, !endsPass);
        pass.HasFile |= !endsPass;
        pass.IsUnsaved = pass.HasFile;
        if (endsPass || time.GetElapsedTime(_savedAt) >= PositionFile.SaveInterval)
        {
            await SaveAsync();
        }
    }

    /// <summary>Writes the position if it has changed. A fault costs only the position.</summary>
    public async ValueTask SaveAsync()
    {
        if (_current is not { IsUnsaved: true, IsOpen: true } pass)
        {
            return;
        }

        // The disk lock keeps the folder from being deleted or moved meanwhile.
        _savedAt = time.GetTimestamp();
        await disk.EnterAsync();
        try
        {
            if (pass.IsOpen)
            {
                await FileOf(pass).WriteAsync(
                    [pass.BeganAt.UtcTicks, pass.IsUnderWay ? 1 : 0, .. pass.Position], CancellationToken.None);
                pass.IsUnsaved = false;
            }
        }
        catch (IOException fault)
        {
            Log.FileNotUpdated(logger, fileName, disk.MountPath, fault);
        }
        finally
        {
            disk.Exit();
        }
    }

    private PositionFile FileOf(StorePass pass) =>
        new(disk.Disk!, $"{pass.Replica.Folder}/{fileName}", pass.Store.IncarnationId);

    private async ValueTask LoadAsync(CancellationToken token)
    {
        foreach (HostedReplica gone in _passes.Keys.Where(replica => replica.IsRemoved).ToList())
        {
            _passes.Remove(gone);
        }

        foreach (HostedReplica replica in disk.Replicas)
        {
            StorePass? known = _passes.GetValueOrDefault(replica);
            if (replica.Store is not { } store || known?.Store == store || !replica.IsRunning)
            {
                continue;
            }

            // A reopened store keeps its turn, since its pass may be what makes it fail.
            StorePass pass = known?.Store.IncarnationId == store.IncarnationId ? known : new StorePass(replica, store);
            pass.Store = store;
            if (pass != known && await FileOf(pass).ReadAsync(token) is [var began, var underWay, .. var position])
            {
                (pass.BeganAt, pass.IsUnderWay) = (new DateTimeOffset(began, TimeSpan.Zero), underWay != 0);
                (pass.Position, pass.HasFile, pass.IsDue) = (position, true, false);
            }

            _passes[replica] = pass;
            Loaded?.Invoke(pass);
        }
    }
}

/// <summary>The running or last pass over one store. Not thread safe.</summary>
internal sealed class StorePass(HostedReplica replica, BlobStore store)
{
    public HostedReplica Replica => replica;

    public BlobStore Store { get; set; } = store;

    public bool IsOpen => replica.IsRunning && replica.Store == Store;

    public DateTimeOffset BeganAt { get; set; }

    /// <summary>Orders the passes of this process, whatever the clock does.</summary>
    public long Turn { get; set; }

    public bool IsUnderWay { get; set; }

    /// <summary>Whether the next pass need not wait for the interval.</summary>
    public bool IsDue { get; set; } = true;

    /// <summary>The worker's own numbers; empty at the start of a pass.</summary>
    public long[] Position { get; set; } = [];

    public bool HasFile { get; set; }

    public bool IsUnsaved { get; set; }
}
