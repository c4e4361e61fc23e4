using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Simulator.Store;

/// <summary>
/// Puts, deletes and undeletes blobs at the servers' routers, as the handle API does. S3 never undeletes, and its
/// garbage scan would hide a delete that was lost. After a change with an unknown outcome, a blob is left alone.
/// </summary>
internal sealed class HandleClient(SimWorld world)
{
    public const ushort Account = 77;

    private const int Clients = 4;
    private const int KnownMax = 12;

    private readonly Random _random = new(world.Random.Next());
    private readonly List<Blob> _blobs = [];
    private Task _running = Task.CompletedTask;
    private bool _isRunning;

    /// <summary>The longest pause of a client, in seconds.</summary>
    public double Pause { get; set; } = 3;

    public void Start()
    {
        if (!_isRunning)
        {
            _isRunning = true;
            _running = Task.WhenAll(Enumerable.Range(0, Clients).Select(_ => RunAsync()));
        }
    }

    public Task StopAsync()
    {
        _isRunning = false;
        return _running;
    }

    /// <summary>After a loss beyond the tolerance, nothing is promised for the blobs so far.</summary>
    public void Forget() => _blobs.Clear();

    /// <summary>Puts blobs until it knows as many as it may.</summary>
    public async Task FillAsync()
    {
        for (int missing = KnownMax - _blobs.Count; missing > 0; missing--)
        {
            await PutAsync();
        }
    }

    /// <summary>Deletes the oldest blob that is free. Returns it at the acknowledgement; null without one.</summary>
    public async Task<BlobId?> TryDeleteAsync()
    {
        if (_blobs.Find(one => one is { IsBusy: false, IsDeleted: false }) is not { } blob)
        {
            return null;
        }

        await ChangeAsync(blob);
        return _blobs.Contains(blob) ? blob.Id : null;
    }

    public Task<RouterError> FindAsync(BlobId id) =>
        CallAsync(async router => (await router.GetPropertiesAsync(id, CancellationToken.None)).Error);

    /// <summary>Call it when the clients have stopped, and the replicas are in sync.</summary>
    public async Task CheckAsync()
    {
        foreach (Blob blob in _blobs)
        {
            RouterError found = await FindAsync(blob.Id);
            StoreRun.Demand(
                (found == RouterError.None) != blob.IsDeleted && found != RouterError.Unavailable,
                $"The blob {blob.Id} was {(blob.IsDeleted ? "deleted" : "stored")}, and its read ends with {found}.");
        }
    }

    private async Task RunAsync()
    {
        while (_isRunning)
        {
            await world.WaitAsync(0.02, Pause);
            List<Blob> free = _blobs.FindAll(blob => !blob.IsBusy);
            await (free is [] || (_blobs.Count < KnownMax && _random.Next(3) == 0)
                ? PutAsync()
                : ChangeAsync(free[_random.Next(free.Count)]));
        }
    }

    private async Task PutAsync()
    {
        byte[] bytes = new byte[_random.Next(2) == 0 ? 100 : 9000];
        PutBlobResult put = default;
        RouterError error = await CallAsync(async router =>
            (put = await router.PutAsync(new(Account, 1, default), new MemoryStream(bytes), default)).Error);
        if (error == RouterError.None)
        {
            _blobs.Add(new Blob(put.Id));
        }
    }

    private async Task ChangeAsync(Blob blob)
    {
        if (blob.IsDeleted && !world.Shape.HasUndo)
        {
            // Without a retention there is nothing to undelete.
            return;
        }

        blob.IsBusy = true;
        RouterError error = await CallAsync(router => blob.IsDeleted
            ? router.UndeleteAsync(blob.Id, default).AsTask()
            : router.DeleteAsync(blob.Id, DeleteScope.Whole, default).AsTask());
        world.Run.Note($"{(blob.IsDeleted ? "Undelete" : "Delete")} {blob.Id}: {error}");
        (blob.IsDeleted, blob.IsBusy) = (!blob.IsDeleted, false);
        if (error != RouterError.None)
        {
            _blobs.Remove(blob);
        }
    }

    private async Task<RouterError> CallAsync(Func<IBlobRouter, Task<RouterError>> call)
    {
        SimProcess? process = world.Serving.ToList() is [_, ..] serving ? world.Pick(serving) : null;
        try
        {
            return process is null
                ? RouterError.Unavailable
                : await process.RunAsync(() => call(process.Node!.Router!));
        }
        catch (Exception fault) when (fault is ProcessEndedException || !process!.IsServing)
        {
            return RouterError.Unavailable;
        }
    }

    private sealed class Blob(BlobId id)
    {
        public BlobId Id => id;

        public bool IsDeleted { get; set; }

        public bool IsBusy { get; set; }
    }
}
