using System.Text;
using Ambry.Metadata;
using Ambry.Objects;
using static Ambry.Testing.Simulation.SimSession;

namespace Ambry.Testing.Simulation;

/// <content>Buckets and listings.</content>
internal sealed partial class SimClient
{
    /// <summary>For the end of a run: everything away, and the buckets too, which must then be empty.</summary>
    public async Task RemoveEverythingAsync()
    {
        _session.Operation = model.NextOperation();
        foreach (var (bucket, keys) in model.Keys)
        {
            foreach (string key in keys.Keys)
            {
                await DeleteAsync(bucket, key);
            }
        }

        foreach (var version in await SimVersions.ListAsync(world, pageItems: 1000))
        {
            await UnlockAsync(version);
            await DeleteVersionAsync(version);
        }

        foreach (var upload in model.Uploads)
        {
            await Uploads.AbortAsync(upload);
        }

        foreach (string bucket in model.Buckets.Keys)
        {
            var error = await DeleteBucketAsync(bucket);
            SimModel.Demand(
                error is ObjectError.None or ObjectError.NoSuchBucket,
                $"the emptied bucket {bucket} cannot be deleted: {error}");
        }
    }

    private async Task CreateBucketAsync(string name)
    {
        var register = model.Bucket(name);
        long start = model.Tick();
        var write = register.Begin(start, SimModel.There);
        var answer = await _session.CallAsync(
            $"create bucket {name}", () => world.Objects.CreateBucketAsync(name, Owner, "here", _session.Token));
        if (answer.IsOpen)
        {
            return;
        }

        if (answer.Error == ObjectError.None)
        {
            write.Acknowledge(model.Tick());
            _session.CheckSeen(register, null, start, $"bucket {name} created");
            return;
        }

        register.Withdraw(write);
        if (answer.IsBroken)
        {
            return;
        }

        if (answer.Error == ObjectError.Busy)
        {
            _session.CheckSeen(register, null, start, $"bucket {name} is being deleted");
            return;
        }

        SimModel.Demand(answer.Error == ObjectError.BucketExists, $"create bucket {name} answers {answer.Error}");
        _session.CheckSeen(register, SimModel.There, start, $"create bucket {name}");
    }

    private async Task<ObjectError?> DeleteBucketAsync(string name)
    {
        var register = model.Bucket(name);
        long start = model.Tick();
        var write = register.Begin(start, null);
        var aborts = BeginAborts(name, start);
        var answer = await _session.CallAsync(
            $"delete bucket {name}",
            async () => new Outcome<BucketRecord>(await world.Objects.DeleteBucketAsync(name, _session.Token), null));
        if (answer.IsOpen)
        {
            return null;
        }

        if (answer.IsBroken)
        {
            register.Withdraw(write);
            return null;
        }

        long end = model.Tick();
        switch (answer.Error)
        {
            case ObjectError.None:
                write.Acknowledge(end);
                aborts.ForEach(abort => abort.Write.Acknowledge(end));
                CheckEmptied(name, start, end);
                break;
            case ObjectError.NoSuchBucket:
                register.Withdraw(write);
                aborts.ForEach(abort => abort.Upload.State.Withdraw(abort.Write));
                _session.CheckSeen(register, null, start, $"delete bucket {name}");
                break;
            default:
                // While it was tried the bucket was not there for others.
                write.End = end;
                write.IsPassing = true;
                break;
        }

        return answer.Error;
    }

    /// <summary>
    /// Deleting a bucket without objects aborts its uploads first, and may then fail: what is not withdrawn or
    /// acknowledged later stays open.
    /// </summary>
    private List<(SimUpload Upload, SimRegister.Write Write)> BeginAborts(string bucket, long start) =>
        [.. model.Uploads.Where(upload => upload.Bucket == bucket).Select(u => (u, u.State.Begin(start, null)))];

    private async Task EmptyAndDeleteBucketAsync(string name)
    {
        foreach (string key in Names)
        {
            await DeleteAsync(name, key);
        }

        foreach (var upload in model.Uploads.Where(upload => upload.Bucket == name).ToList())
        {
            await Uploads.AbortAsync(upload);
        }

        await DeleteBucketAsync(name);
    }

    private void CheckEmptied(string bucket, long start, long end)
    {
        foreach (var (key, register) in model.Keys.Where(b => b.Key == bucket).SelectMany(b => b.Value))
        {
            SimModel.Demand(
                register.Allows(null, start, end),
                $"bucket {bucket} was deleted over {key}: {register.Describe(start, end)}");
        }

        // Those that were begun meanwhile may have gone with it.
        BeginAborts(bucket, start);
    }

    /// <summary>A listing page by page: each name as it was at some moment between begin and end.</summary>
    private async Task ListAsync()
    {
        string bucket = _session.PickBucket();
        long start = model.Tick();
        var seen = new Dictionary<string, StoredObject>(StringComparer.Ordinal);
        ReadOnlyMemory<byte> after = default;
        bool more = true;
        while (more)
        {
            var request = new ListQuery(default, default, after, 1 + random.Next(4));
            var answer = await _session.CallAsync(
                $"list {bucket}", () => world.Objects.ListObjectsAsync(bucket, request, _session.Token));
            if (!answer.IsAnswer || _session.CheckNoBucket(answer.Error, bucket, start))
            {
                return;
            }

            foreach (var item in answer.Value!.Items)
            {
                SimModel.Demand(
                    after.Span.SequenceCompareTo(item.Key.Span) < 0, $"the listing of {bucket} is out of order");
                after = item.Key;
                seen.Add(
                    Encoding.UTF8.GetString(item.Key.Span),
                    new StoredObject(new ObjectPath(bucket, item.Key), item.Version!, null));
            }

            more = answer.Value.IsTruncated;
        }

        CheckListed(bucket, seen, start);
    }

    private void CheckListed(string bucket, Dictionary<string, StoredObject> seen, long start)
    {
        long end = model.Tick();
        foreach (var (key, register) in model.Keys.Where(b => b.Key == bucket).SelectMany(b => b.Value))
        {
            string? identity = seen.Remove(key, out var stored) ? SimModel.Identity(stored) : null;

            // A bucket that was deleted and made again under a listing lists what is left of it.
            SimModel.Demand(
                register.Allows(identity, start, end)
                    || (identity is null && model.Bucket(bucket).Allows(null, start, end)),
                $"{bucket}/{key} is listed as {identity ?? "absent"}, allowed are {register.Describe(start, end)}");
        }

        SimModel.Demand(seen.Count == 0, $"{bucket} lists keys that nobody wrote: {string.Join(", ", seen.Keys)}");
    }
}
