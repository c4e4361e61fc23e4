using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Objects;
using Ambry.Objects.Undo;
using static Ambry.Testing.Simulation.SimSession;

namespace Ambry.Testing.Simulation;

/// <content>Restores and erasures of the objects that undo keeps, among the other clients' requests.</content>
internal sealed partial class SimClient
{
    private ObjectUndo Undo => world.Objects.OpenUndo(world.Metadata);

    private async Task UndoAsync(int operation)
    {
        string name = random.Next(3) == 0 ? SimVersions.Bucket : _session.PickBucket();
        await (name == SimVersions.Bucket ? DeleteOlderVersionAsync() : Task.CompletedTask);
        var listed = await _session.CallAsync($"list the rows of {name}", async () =>
            await world.Metadata.FindBucketAsync(name, default) is { } bucket
                ? new Outcome<Kept>(
                    ObjectError.None, new(bucket, await Undo.ListAsync(new(bucket, default), null, 1000, default)))
                : ObjectError.NoSuchBucket);
        var rows = listed.Value?.Page.Rows.Where(row => Names.Contains($"{row.Key}")).ToList();
        if (rows is { Count: > 0 })
        {
            var (bucket, row) = (listed.Value!.Bucket, _session.Pick(rows));
            await (random.Next(4) switch
            {
                0 => EraseAsync(bucket, row),
                > 1 when name == SimVersions.Bucket => ReturnAsync(bucket, row.Key),
                _ => RestoreAsync(operation, bucket, row),
            });
        }
    }

    /// <summary>No client deletes a current version, so the returning ones leave the key's object as it is.</summary>
    private async Task ReturnAsync(BucketRecord bucket, ObjectKey key)
    {
        var plan = new RestorePlan(new(bucket, key.Bytes, IsKey: true), bucket, world.Durables.Time.GetUtcNow())
        {
            Since = DateTimeOffset.UnixEpoch,
        };
        model.Versions.BeginReturn(key);
        await _session.CallAsync(
            $"return the versions of {key}",
            async () => new Outcome<List<RestoredKey>>(ObjectError.None, await SimUndo.RestoreAsync(Undo, plan)));
    }

    private async Task EraseAsync(BucketRecord bucket, TrashRow row)
    {
        model.Unkept.Add(row.Version.ReferenceId);
        await _session.CallAsync(
            $"erase {bucket.Name}/{row.Key}",
            async () => new Outcome<List<TrashRow>>(
                ObjectError.None, await Undo.EraseAsync(new(bucket, row.Key.Bytes, IsKey: true), [row], default)));
    }

    /// <summary>A restore is a write of the row's object, which has happened if and only if it says so.</summary>
    private async Task RestoreAsync(int operation, BucketRecord bucket, TrashRow row)
    {
        var target = bucket.Versioning == VersioningMode.Off && random.Next(4) > 0
            ? bucket
            : (await world.Metadata.FindBucketAsync(Lasting[0], default))!;
        var plan = new RestorePlan(new(bucket, row.Key.Bytes, IsKey: true), target, world.Durables.Time.GetUtcNow())
        {
            Id = row.Id,
        };
        var register = model.Key(target.Name, $"{row.Key}");
        string identity = SimModel.Identity(new StoredObject(new(bucket.Ref, row.Key.Bytes), row.Version, null));
        long start = model.Tick();
        var write = register.Begin(start, identity);
        model.NoteCopy(operation, row.Version.Blob.Id);
        var answer = await _session.CallAsync(
            $"restore {bucket.Name}/{row.Key} to {target.Name}",
            async () => new Outcome<List<RestoredKey>>(ObjectError.None, await SimUndo.RestoreAsync(Undo, plan)));
        if (answer.Value is [{ Outcome: RestoreOutcome.Restored }])
        {
            write.Acknowledge(model.Tick());
            model.Restores++;
        }
        else if (answer.IsAnswer)
        {
            register.Withdraw(write);
            if (answer.Value is [{ Outcome: RestoreOutcome.Unchanged }])
            {
                _session.CheckSeen(register, identity, start, $"the restore of {target.Name}/{row.Key} did nothing");
            }
        }
    }

    private sealed record Kept(BucketRecord Bucket, TrashPage Page);
}
