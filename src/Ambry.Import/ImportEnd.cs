using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Objects;

namespace Ambry.Import;

/// <summary>Ends imports: their buckets stop falling back, and their lifecycle rules start. Thread safe.</summary>
internal sealed class ImportEnd(ImportServices services)
{
    /// <summary>A forced end must not wait long for a source that is gone.</summary>
    private static readonly TimeSpan QuotasLimit = TimeSpan.FromSeconds(30);

    private static readonly ImportOptions Options =
        new([], false, false, false, false, BytesPerSecond: 0, Parallel: 16);

    /// <summary>Ends a whole import unless a comparison finds a problem. Returns the last line of the report.</summary>
    /// <param name="isForced">Skips the comparison.</param>
    public async Task<string> FinishAsync(
        ImportDefinition import, bool isForced, IAccountImport accounts, IImportJob job, CancellationToken token)
    {
        job.Count(ImportCounters.Problems, 0);
        if (!isForced && !import.IsEnding)
        {
            await CompareAsync(import, accounts, job, token);
        }
        else if (import.Unsettled.Count > 0)
        {
            await GiveUpAsync(import, accounts, job, token);
        }

        if (job.CountOf(ImportCounters.Problems) > 0)
        {
            return "the import goes on, because something is missing; start it again, or give that up with --force";
        }

        foreach (string name in NamesOf(import))
        {
            await accounts.For(new AccountScope(import.Origin)).RestoreQuotaAsync(name, token);
        }

        await services.Catalog.ChangeAsync(
            import.Name, now => now is null ? null : now with { IsEnding = true }, token);
        await ReleaseAsync(import, NamesOf(import), token);
        return "the import has ended, and the source is no longer used"
            + (isForced ? "; nothing was compared" : "") + job.DescribeRemarks();
    }

    /// <summary>Takes buckets out of an import, and removes an import that has none left. Idempotent.</summary>
    public async Task ReleaseAsync(ImportDefinition import, string[] buckets, CancellationToken token)
    {
        var setup = new BucketSetup(services, import, Options);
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

    private static string[] NamesOf(ImportDefinition import) => [.. import.Buckets.Select(bucket => bucket.Name)];

    /// <summary>Names what is given up, and sets the quotas that the last run has left out.</summary>
    private async Task GiveUpAsync(
        ImportDefinition import, IAccountImport accounts, IImportJob job, CancellationToken token)
    {
        foreach (string subject in import.Unsettled)
        {
            job.Tally(ImportCounters.Waived, $"{subject}: given up, without a run that had no problems");
        }

        using var limit = new CancellationTokenSource(QuotasLimit, services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, token);
        try
        {
            using IImportSource source = await services.OpenAsync(import, isPatient: false, token);
            await new AccountSteps(services, source, accounts, job, Options)
                .ImportQuotasAsync(import, NamesOf(import), either.Token);
        }
        catch (Exception fault) when (
            fault is IOException or OperationCanceledException && !token.IsCancellationRequested)
        {
            job.Tally(ImportCounters.Waived, $"the source's present quotas, if any, are not set: {fault.Message}");
        }
    }

    /// <summary>The settings and users follow the source once more, as no later run would see a revocation.</summary>
    private async Task CompareAsync(
        ImportDefinition import, IAccountImport accounts, IImportJob job, CancellationToken token)
    {
        if (import.Unsettled.Count > 0)
        {
            job.Fail($"the last run for {string.Join(", ", import.Unsettled.Take(10))} has not ended without problems");
        }

        using IImportSource source = await services.OpenAsync(import, isPatient: false, token);
        var setup = new BucketSetup(services, import, Options);
        var passes = new BucketPasses(services, import, source, job, Options, _ => Task.CompletedTask);
        foreach (string name in NamesOf(import))
        {
            await GoOnAsync(name, async () =>
            {
                SourceSettings settings = await source.ReadSettingsAsync(name, token);
                await passes.CompareAsync(settings.Bucket, after: default, repairs: false, token);
                if (await setup.PlanAsync(settings, job, token))
                {
                    await setup.ApplyAsync(settings, job, token);
                }
            });
        }

        var steps = new AccountSteps(services, source, accounts, job, Options);
        if (import.HasUsers)
        {
            await GoOnAsync("users", () => steps.ImportUsersAsync(import, NamesOf(import), token));
        }

        if (job.CountOf(ImportCounters.Problems) == 0)
        {
            await GoOnAsync("quotas", () => steps.ImportQuotasAsync(import, NamesOf(import), token));
        }

        async Task GoOnAsync(string subject, Func<Task> step)
        {
            try
            {
                await step();
            }
            catch (IOException fault)
            {
                job.Fail($"{subject}: {fault.Message}");
            }
        }
    }
}
