using System.Collections.Immutable;
using Ambry.S3.Client;

namespace Ambry.Simulator.Store;

/// <summary>The S3 clients of a run, and the model of their keys. Each of their reads is checked.</summary>
internal sealed class StoreClients(SimWorld world) : IDisposable
{
    private const int Clients = 3;
    private const int KeysMax = 60;
    private const int VersionsMax = 4;

    private readonly Random _random = new(world.Random.Next());
    private readonly SortedDictionary<string, bool> _buckets = new(StringComparer.Ordinal);
    private Task _running = Task.CompletedTask;
    private int _contents;

    public StoreS3 S3 { get; } = new(world);

    public List<KeyModel> Keys { get; } = [];

    public IEnumerable<string> Buckets => _buckets.Keys;

    /// <summary>Whether they also rename. The restore of a metadata backup cannot follow that.</summary>
    public bool MayRename { get; init; }

    /// <summary>Those that were acknowledged, with the times of their request and its answer.</summary>
    public List<(string From, string To, int Content, TimeSpan Began, TimeSpan Ended)> Renames { get; } = [];

    public bool IsRunning { get; private set; }

    public int Acknowledged { get; private set; }

    public async Task PrepareAsync()
    {
        foreach (string bucket in (string[])["first", "second"])
        {
            _buckets[bucket] = _random.Next(2) == 0;
            await S3.CreateBucketAsync(bucket, _buckets[bucket]);
        }

        // Other gateways learn of a bucket's settings by their next poll.
        await world.WaitAsync(world.Shape.IsCluster ? 1 : 0);
    }

    public void Start()
    {
        if (!IsRunning)
        {
            IsRunning = true;
            _running = Task.WhenAll(Enumerable.Range(0, Clients).Select(_ => RunAsync()));
        }
    }

    /// <summary>Completes when no request is under way.</summary>
    public Task StopAsync()
    {
        IsRunning = false;
        return _running;
    }

    /// <summary>Makes one change of a key that is free.</summary>
    public async Task ChangeAsync(
        KeyModel key, ChangeKind kind, ImmutableList<Stored> result, Func<Task<string?>> request)
    {
        key.Begin(world.Time.Elapsed, kind, result);
        try
        {
            string? id = await request();
            key.Acknowledge(world.Time.Elapsed, id);
            Acknowledged++;
            world.Run.Note($"{kind} {key}");
        }
        catch (Exception fault) when (StoreS3.IsOutage(fault))
        {
            world.Run.Note($"{kind} {key}: {(fault as S3ClientException)?.Code ?? "no answer"}");
            await world.WaitAsync(1, 3);
        }
    }

    public void Dispose() => S3.Dispose();

    private async Task RunAsync()
    {
        try
        {
            while (IsRunning)
            {
                // A key rests for longer than the hosts' clocks differ.
                KeyModel? key = world.Serving.Any() ? Choose() : null;
                await (key is null ? Task.CompletedTask : UseAsync(key));
                await world.WaitAsync(0.05, 0.8);
                key?.IsBusy = false;
            }
        }
        catch (Exception fault)
        {
            world.Run.Loop.Fail(fault);
        }
    }

    private KeyModel? Choose()
    {
        List<KeyModel> free = Keys.FindAll(key => key is { IsBusy: false, Pending: null });
        if (Keys.Count < KeysMax && (free.Count < 4 || _random.Next(8) == 0))
        {
            (string bucket, bool isVersioned) = _buckets.ElementAt(_random.Next(_buckets.Count));
            Keys.Add(new KeyModel($"{bucket}/k{Keys.Count:D2}", isVersioned));
            free = [Keys[^1]];
        }

        KeyModel? chosen = free is [] ? null : free[_random.Next(free.Count)];
        chosen?.IsBusy = true;
        return chosen;
    }

    private Task UseAsync(KeyModel key)
    {
        int content = ++_contents;
        return _random.Next(12) switch
        {
            _ when key.Versions.Count >= VersionsMax => DeleteVersionAsync(key),
            < 2 => ReadAsync(key),
            < 4 when key.Current > 0 =>
                ChangeAsync(key, ChangeKind.Delete, key.With(0), () => S3.DeleteAsync(key.Path, null)),
            4 when key is { IsVersioned: true, Versions.Count: > 0 } => DeleteVersionAsync(key),
            5 => CopyAsync(key),
            > 8 when MayRename && !key.IsVersioned => RenameAsync(key),
            6 => ChangeAsync(key, ChangeKind.Write, key.With(content), () => S3.UploadAsync(key.Path, content)),
            _ => ChangeAsync(key, ChangeKind.Write, key.With(content), () => S3.PutAsync(key.Path, content)),
        };
    }

    private Task DeleteVersionAsync(KeyModel key)
    {
        Stored version = key.Versions[_random.Next(key.Versions.Count)];
        return ChangeAsync(
            key, ChangeKind.Delete, key.Versions.Remove(version), () => S3.DeleteAsync(key.Path, version.Id));
    }

    private async Task CopyAsync(KeyModel key)
    {
        if (Keys.Find(other => other is { IsBusy: false, Pending: null, Current: > 0 }) is { } source)
        {
            source.IsBusy = true;
            await ChangeAsync(
                key, ChangeKind.Link, key.With(source.Current), () => S3.CopyAsync(source.Path, key.Path));
            source.IsBusy = false;
        }
    }

    private async Task RenameAsync(KeyModel key)
    {
        if (Keys.Find(other => other is { IsBusy: false, Pending: null, Current: > 0 }
            && other.Path.Split('/')[0] == key.Path.Split('/')[0]) is not { } source)
        {
            return;
        }

        (source.IsBusy, int content, TimeSpan began) = (true, source.Current, world.Time.Elapsed);
        source.Begin(began, ChangeKind.Delete, []);
        await ChangeAsync(key, ChangeKind.Link, key.With(content), () => S3.RenameAsync(source.Path, key.Path));
        if (key.Pending is null)
        {
            source.Acknowledge(world.Time.Elapsed, null);
            Renames.Add((source.Path, key.Path, content, began, world.Time.Elapsed));
        }

        await world.WaitAsync(0.05);
        source.IsBusy = false;
    }

    private async Task ReadAsync(KeyModel key)
    {
        try
        {
            int found = await S3.GetAsync(key.Path, version: null);
            StoreRun.Demand(found == key.Current, $"A read of {key} returns {found}.");
        }
        catch (Exception fault) when (StoreS3.IsOutage(fault))
        {
            world.Run.Note($"Read {key} fails");
        }
    }
}
