using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Objects;

namespace Ambry.Import;

/// <summary>Ends imports: their buckets stop falling back, and their lifecycle rules start. Thread safe.</summary>
internal sealed class ImportEnd(ImportServices services)
{
    /// <summary>Ends a whole import unless a comparison finds a problem. Returns the last line of the report.</summary>
    /// <param name="isForced">Skips the comparison.</param>
    public async Task<string> FinishAsync(
        ImportDefinition import, bool isForced, IImportJob job, CancellationToken token)
    {
        job.Count(ImportCounters.Problems, 0);
        if (!isForced && !import.IsEnding)
        {
            await CompareAsync(import, job, token);
        }

        if (job.CountOf(ImportCounters.Problems) > 0)
        {
            return "the import goes on, because something is missing; start it again, or give that up with --force";
        }

        await services.Catalog.ChangeAsync(
            import.Name, now => now is null ? null : now with { IsEnding = true }, token);
        await ReleaseAsync(import, [.. import.Buckets.Select(bucket => bucket.Name)], token);
        return "the import has ended, and the source is no longer used";
    }

    /// <summary>Takes buckets out of an import, and removes an import that has none left. Idempotent.</summary>
    public async Task ReleaseAsync(ImportDefinition import, string[] buckets, CancellationToken token)
    {
        var setup = new BucketSetup(services, import.Name);
        foreach (string name in buckets)
        {
            if (await services.Metadata.FindBucketAsync(name, token) is not { } bucket
                || BucketSetup.ImportOf(bucket) != import.Name)
            {
                continue;
            }

            if (import.Fallback != default)
            {
                // Without the setting a delete marks nothing, so the copies in flight must be fenced first.
                (await services.Metadata.Imports.EndFallbackAsync(bucket, import.Fallback, token)).Require();
                await setup.SetAsync(name, BucketSettingNames.Fallback, null, token);
            }

            await setup.SetAsync(name, BucketSettingNames.Import, null, token);
        }

        await services.Catalog.ChangeAsync(
            import.Name,
            now => now?.Buckets.ExceptBy(buckets, bucket => bucket.Name).ToList() is { } left
                && (left.Count > 0 || now is { IsEnding: false, Unsettled.Count: > 0 })
                    ? now with { Buckets = left }
                    : null,
            token);
    }

    private async Task CompareAsync(ImportDefinition import, IImportJob job, CancellationToken token)
    {
        if (import.Unsettled.Count > 0)
        {
            job.Fail($"the last run for {string.Join(", ", import.Unsettled.Take(10))} has not ended without problems");
        }

        using IImportSource source = await services.OpenAsync(import, isPatient: false, token);
        var options = new ImportOptions([], false, false, false, false, BytesPerSecond: 0, Parallel: 16);
        var passes = new BucketPasses(services, import.Name, source, job, options, _ => Task.CompletedTask);
        foreach (SourceBucket bucket in import.Buckets)
        {
            try
            {
                await passes.CompareAsync(import, bucket, after: default, repairs: false, token);
            }
            catch (IOException fault)
            {
                job.Fail($"{bucket.Name}: {fault.Message}");
            }
        }
    }
}
