using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Router;
using static Ambry.Testing.Simulation.SimSession;

namespace Ambry.Testing.Simulation;

/// <summary>
/// A client that does one operation after the other, as its seed says, and holds every answer against the model. While
/// nothing has stopped, no answer but a proper one is accepted. For one thread only.
/// </summary>
internal sealed partial class SimClient(SimWorld world, SimModel model, Func<bool> isStopped, Random random)
{
    /// <summary>Written only over the version that was seen: one winner for each version.</summary>
    private const string SwapName = "swap";

    /// <summary>Turns after which an impatient client has hung up: about as long as an operation takes.</summary>
    private const int PatienceTurns = 120;

    private readonly SimSession _session = new(model, isStopped, random);

    private SimUploadClient Uploads => new(world, model, _session, random);

    public async Task RunAsync(int operations, Func<bool> isOff)
    {
        for (int i = 0; i < operations && !isOff(); i++)
        {
            _session.Operation = model.NextOperation();
            SimPeers.CurrentOperation = _session.Operation;
            if (random.Next(8) == 0)
            {
                await RunImpatientlyAsync(_session.Operation);
            }
            else
            {
                await RunOneAsync(_session.Operation);
            }
        }
    }

    public async Task CreateLastingBucketsAsync()
    {
        foreach (string bucket in Lasting)
        {
            await CreateBucketAsync(bucket);
        }

        await KeepVersionsAsync();
        if (random.Next(2) == 0)
        {
            await world.Metadata.Quotas.SetAsync(Owner, new Quota(Objects: 1_000_000), default);
        }
    }

    private async Task RunImpatientlyAsync(int operation)
    {
        using var hangUp = new CancellationTokenSource();
        _session.Token = hangUp.Token;
        var waiting = HangUpAsync(hangUp, random.Next(PatienceTurns));
        await RunOneAsync(operation);
        await waiting;
        _session.Token = CancellationToken.None;
    }

    private static async Task HangUpAsync(CancellationTokenSource hangUp, int turns)
    {
        while (turns-- > 0)
        {
            await Task.Yield();
        }

        // Its callbacks run here and now, as everything must.
        hangUp.Cancel();
    }

    private Task RunOneAsync(int operation) => random.Next(Undo.Policy is null ? 100 : 116) switch
    {
        >= 100 => UndoAsync(operation),
        < 24 => PutAsync(operation),
        < 30 => SwapAsync(operation),
        < 36 => PutOnceAsync(operation),
        < 43 => DeleteAsync(),
        < 46 => DeleteOlderVersionAsync(),
        < 60 => CopyAsync(operation),
        < 68 => ReadAsync(),
        < 72 => ListAsync(),
        < 77 => Uploads.CreateUploadAsync(operation),
        < 87 => Uploads.PutPartAsync(operation),
        < 93 => Uploads.CompleteAsync(operation),
        < 95 => Uploads.AbortAsync(),
        < 97 => CreateBucketAsync(TemporaryBucket),
        < 99 => DeleteBucketAsync(TemporaryBucket),
        _ => EmptyAndDeleteBucketAsync(TemporaryBucket),
    };

    private async Task PutAsync(int operation)
    {
        var condition = random.Next(5) == 0 ? new WriteCondition(IfNoneMatch: "*") : default;
        int? breaksAt = random.Next(10) == 0 ? random.Next(5000) : null;
        await PutAsync(operation, _session.PickBucket(), _session.Pick(Names), condition, breaksAt);
    }

    private async Task PutOnceAsync(int operation)
    {
        string name = _session.Pick(OnceNames);
        var ifAbsent = new WriteCondition(IfNoneMatch: "*");
        if (await PutAsync(operation, Lasting[0], name, ifAbsent, null) == ObjectError.None)
        {
            model.Win("once " + name);
        }
    }

    private async Task SwapAsync(int operation)
    {
        var seen = await FindAsync(Lasting[0], SwapName);
        if (!seen.IsAnswer)
        {
            return;
        }

        var condition = seen.Value is null
            ? new WriteCondition(IfNoneMatch: "*")
            : new WriteCondition(IfMatch: seen.Value.Version.ETag);
        if (await PutAsync(operation, Lasting[0], SwapName, condition, null) == ObjectError.None)
        {
            model.Win($"swap {seen.Value?.Version.ETag}");
        }
    }

    /// <returns>Null when the outcome is open.</returns>
    private async Task<ObjectError?> PutAsync(
        int operation, string bucket, string key, WriteCondition condition, int? breaksAt)
    {
        byte[] content = _session.NewContent(operation, out string etag);
        var register = model.Key(bucket, key);
        long start = model.Tick();
        var write = register.Begin(start, SimModel.Identity(etag, SimModel.Text(operation)));
        var body = new SimBody(content, breaksAt < content.Length ? breaksAt : null, random);
        var request = new PutObjectRequest(
            Owner,
            new ObjectContent(body, random.Next(2) == 0 ? content.Length : null, () => new ContentDigest(etag, [])),
            HeadersOf(operation),
            MetadataOf(operation),
            condition);
        var answer = await _session.CallAsync(
            $"put {bucket}/{key}", () => world.Objects.PutObjectAsync(PathOf(bucket, key), request, _session.Token));
        _session.EndWrite(register, write, answer, start, bucket, condition);
        return answer.IsOpen ? null : answer.Error;
    }

    private async Task CopyAsync(int operation)
    {
        string bucket = _session.PickBucket();
        string key = _session.Pick(Names);
        string targetBucket = _session.PickBucket();
        string target = random.Next(4) == 0 ? key : _session.Pick(Names);
        var condition = random.Next(6) == 0 ? new WriteCondition(IfNoneMatch: "*") : default;
        var source = model.Key(bucket, key);
        var register = model.Key(targetBucket, target);
        long start = model.Tick();
        var write = register.Begin(start);
        var answer = await _session.CallAsync(
            $"copy {bucket}/{key} to {targetBucket}/{target}",
            () => world.Objects.CopyObjectAsync(
                PathOf(bucket, key), PathOf(targetBucket, target), Decide, _session.Token));
        if (answer is { IsOpen: false, Error: ObjectError.NoSuchKey })
        {
            _session.CheckSeen(source, null, start, $"copy found no source {bucket}/{key}");
        }

        if (answer.Error == ObjectError.NoSuchBucket)
        {
            register.Withdraw(write);
            long end = model.Tick();
            SimModel.Demand(
                model.Bucket(bucket).Allows(null, start, end) || model.Bucket(targetBucket).Allows(null, start, end),
                $"copy from {bucket} to {targetBucket} found no bucket");
            return;
        }

        _session.EndWrite(register, write, answer, start, targetBucket, condition);

        CopyObjectRequest Decide(StoredObject seen)
        {
            _session.CheckSeen(source, SimModel.Identity(seen), start, $"copy saw {bucket}/{key}");
            write.Set(SimModel.Identity(seen.Version.ETag, SimModel.Text(operation)));
            model.NoteCopy(operation, seen.Version.Blob.Id);
            return new CopyObjectRequest(
                Owner, HeadersOf(operation), MetadataOf(operation), seen.Version.Checksum, condition);
        }
    }

    private async Task DeleteAsync()
    {
        string bucket = _session.PickBucket();
        await DeleteAsync(bucket, _session.Pick(Names));
    }

    private async Task DeleteAsync(string bucket, string key)
    {
        var register = model.Key(bucket, key);
        long start = model.Tick();
        var write = register.Begin(start, null);
        var answer = await _session.CallAsync(
            $"delete {bucket}/{key}",
            () => world.Objects.DeleteObjectAsync(
                PathOf(bucket, key), new DeleteObjectRequest(Owner, VersionId: null, default), _session.Token));
        _session.EndWrite(register, write, answer, start, bucket, default);
        if (answer is { IsOpen: false, Error: ObjectError.NoSuchKey })
        {
            _session.CheckSeen(register, null, start, $"delete found no {bucket}/{key}");
        }
    }

    private async Task<Answer<StoredObject>> FindAsync(string bucket, string key)
    {
        long start = model.Tick();
        var found = await _session.CallAsync(
            $"find {bucket}/{key}", () => world.Objects.FindObjectAsync(PathOf(bucket, key), _session.Token));
        if (!found.IsAnswer || _session.CheckNoBucket(found.Error, bucket, start))
        {
            return found;
        }

        // A delete marker may come beside the error.
        var seen = found.Error == ObjectError.None ? found.Value : null;
        string? identity = seen is null ? null : SimModel.Identity(seen);
        _session.CheckSeen(model.Key(bucket, key), identity, start, $"find {bucket}/{key}");
        return found with { Value = seen };
    }

    private async Task ReadAsync()
    {
        string bucket = _session.PickBucket();
        var found = await FindAsync(bucket, _session.Pick(Names));
        if (found.Value is null)
        {
            return;
        }

        long size = found.Value.Version.SizeBytes;
        long offset = random.Next(3) == 0 ? random.NextInt64(size + 1) : 0;
        long length = offset == 0 ? size : random.NextInt64(size - offset + 1);
        try
        {
            await SimReading.ReadAsync(world, model, found.Value, offset, length);
        }
        catch (Exception fault) when (isStopped() && fault is IOException or SimulationFault)
        {
            model.Trace("read stopped");
        }
        catch (BlobReadException) when (Undo.Policy is not null)
        {
            // A read that outlasts the row of its object breaks off.
            SimModel.Demand(!await world.IsLiveAsync(found.Value.Version.Blob.Id), "a live object is unreadable");
        }
    }
}
