using Ambry.Import.Copying;
using Ambry.Import.Drives;
using Ambry.Import.Setup;
using Ambry.Import.Sources;

namespace Ambry.Import.Planning;

/// <summary>
/// Judges the keys of a source before they are copied: for `--check`, a dry run, a run and the freeing alike. It
/// changes nothing. One caller at a time.
/// </summary>
/// <param name="services">Null if there is no store.</param>
internal sealed class ImportSurvey(ImportServices? services, ImportDefinition import, IImportSource source)
{
    private const int Parallel = 16;

    /// <summary>A wait for room spends at most this share of its time on walks.</summary>
    private const int WalkDivisor = 50;

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WalkPeriodMin = TimeSpan.FromMinutes(1);

    private SpaceForecast? _forecast;

    /// <inheritdoc cref="ImportOptions.Restores"/>
    public bool Restores { get; init; }

    /// <summary>The freeing copies only into buckets whose import is open.</summary>
    public bool IsFreeing { get; init; }

    /// <summary>Begins a forecast for the server's own drives, to which the following walks add.</summary>
    public async Task BeginAsync(CancellationToken token)
    {
        if (source.Own is { } own)
        {
            StoreShape shape = await own.FindShapeAsync(token);
            PartitionShape large = shape.Coded ?? shape.Replicated;
            own.Room.Expansion = (double)large.Width / large.Data;
            _forecast = new SpaceForecast(shape, own.Room);
        }
    }

    /// <param name="take">Receives each key, in the order of the listing.</param>
    public async Task WalkAsync(
        SourceBucket bucket, SourceQuery query, Func<KeyPlan, Task> take, CancellationToken token)
    {
        KeyCopier? copier = services is not null && source is DriveSource
            && await services.Metadata.FindBucketAsync(bucket.Name, token) is { } here
                ? new KeyCopier(services, new BucketPair(import, source, bucket, here) { Restores = Restores })
                : null;
        bool copies = !IsFreeing || (copier is not null && BucketSetup.ImportOf(copier.Pair.Here) == import.Name);
        await OrderedWork.RunAsync(
            source.ListAsync(bucket, query, token).ByKeyAsync(),
            Parallel,
            (group, stop) => Task.Run(() => KeyPlan.MakeAsync(bucket, group, copier, stop), stop),
            key =>
            {
                if (copies || key.Pending is [])
                {
                    _forecast?.Add(key);
                }

                return take(key);
            },
            token);
    }

    /// <summary>For the server's own drives. It walks the buckets unless a forecast has begun.</summary>
    public async Task<SpaceVerdict> JudgeAsync(IEnumerable<string> buckets, CancellationToken token)
    {
        if (_forecast is null)
        {
            var whole = new ImportSurvey(services, import, source) { Restores = Restores, IsFreeing = IsFreeing };
            await whole.BeginAsync(token);
            foreach (string name in buckets)
            {
                await whole.TryWalkAsync(name, token);
            }

            _forecast = whole._forecast;
        }

        return _forecast!.Judge();
    }

    /// <summary>Returns once the copy can end. It walks again after clients have changed keys.</summary>
    public async Task AwaitRoomAsync(IReadOnlyList<string> buckets, CancellationToken token)
    {
        (TimeProvider time, DriveRoom room) = (services!.Time, source.Own!.Room);
        (long walkedAt, TimeSpan period) = (time.GetTimestamp(), WalkPeriodMin);
        while ((room.Verdict = await JudgeAsync(buckets, token)) is { Copy.Fits: false })
        {
            await Task.Delay(LookPeriod, time, token);
            if (time.GetElapsedTime(walkedAt) > period && room.TakeChange())
            {
                (_forecast, walkedAt) = (null, time.GetTimestamp());
                await JudgeAsync(buckets, token);
                period = WalkPeriodMin + (time.GetElapsedTime(walkedAt) * WalkDivisor);
            }
        }
    }

    /// <summary>A bucket that is missing here or unreadable there is neither copied nor freed.</summary>
    private async Task<bool> TryWalkAsync(string name, CancellationToken token)
    {
        try
        {
            if (await services!.Metadata.FindBucketAsync(name, token) is null)
            {
                return false;
            }

            SourceBucket bucket = (await source.ReadSettingsAsync(name, token)).Bucket;
            await WalkAsync(bucket, new SourceQuery(), _ => Task.CompletedTask, token);
            return true;
        }
        catch (SourceException fault) when (fault.Fault != SourceFault.Unavailable)
        {
            return false;
        }
    }
}
