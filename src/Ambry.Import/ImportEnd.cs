using Ambry.Import.Drives;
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
        string[] clean = [];
        if (!isForced && !import.IsEnding)
        {
            clean = await CompareAsync(import, accounts, job, token);
        }
        else if (import.Unsettled.Count > 0)
        {
            await GiveUpAsync(import, accounts, job, token);
        }

        if (job.CountOf(ImportCounters.Problems) > 0)
        {
            await ReleaseEarlyAsync(import, clean, job, token);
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

    /// <summary>Ends the import for buckets without a problem, while it stays open for the rest. Idempotent.</summary>
    public async Task ReleaseEarlyAsync(
        ImportDefinition import, string[] buckets, IImportReport report, CancellationToken token)
    {
        if (buckets is [])
        {
            return;
        }

        if (import.Name == OwnDrives.Name)
        {
            var all = await services.Metadata.ListBucketsAsync(token);
            await DriveState.RememberAsync(services, all.Where(one => BucketSetup.ImportOf(one) == import.Name), token);
        }

        var next = (import.Fallback == default ? [] : buckets).ToDictionary(name => name, _ => services.Ids.NextId());
        await services.Catalog.ChangeAsync(
            import.Name,
            now => now is null ? null : now with
            {
                Unsettled = now.Unsettled is [] && now.Buckets.All(one => buckets.Contains(one.Name))
                    ? [ImportDefinition.Rest]
                    : now.Unsettled,
                Released = next.UnionBy(now.Released, one => one.Key).ToDictionary(),
                SwitchedAt = now.SwitchedAt.ExceptBy(buckets, one => one.Key).ToDictionary(),
            },
            token);
        await ReleaseAsync(import, buckets, token);
        report.Conclude($"the import has ended for {buckets.Length} buckets without a problem, such as {buckets[0]}");
    }

    /// <summary>Whether a client has deleted a bucket that fell back to the server's own drives.</summary>
    public async Task<bool> WasDeletedAsync(ImportDefinition import, string bucket, CancellationToken token) =>
        import.Name == OwnDrives.Name
        && (await services.Metadata.FindBucketAsync(bucket, token) is not { } now || BucketSetup.ImportOf(now) is null)
        && (await DriveState.ListDeletedAsync(services, token)).Contains(bucket);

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

            if (BucketSetup.FallbackOf(bucket) is var fallback && fallback != default)
            {
                // Without the setting a delete marks nothing, so the copies in flight must be fenced first.
                (await services.Metadata.Imports.EndFallbackAsync(bucket, fallback, token)).Require();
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
    /// <returns>The buckets without a problem, here and in their last run.</returns>
    private async Task<string[]> CompareAsync(
        ImportDefinition import, IAccountImport accounts, IImportJob job, CancellationToken token)
    {
        if (import.Unsettled.Count > 0)
        {
            job.Fail($"the last run for {string.Join(", ", import.Unsettled.Take(10))} has not ended without problems");
        }

        using IImportSource source = await services.OpenAsync(import, isPatient: false, token);
        var setup = new BucketSetup(services, import, Options);
        var passes = new BucketPasses(services, import, source, job, Options, _ => Task.CompletedTask);
        List<string> clean = [];
        foreach (string name in NamesOf(import))
        {
            if (await WasDeletedAsync(import, name, token))
            {
                continue;
            }

            long before = job.CountOf(ImportCounters.Problems);
            await GoOnAsync(name, async () =>
            {
                SourceSettings settings = await source.ReadSettingsAsync(name, token);
                await passes.CompareAsync(settings.Bucket, after: default, repairs: false, token);
                if (await setup.PlanAsync(settings, job, token))
                {
                    await setup.ApplyAsync(settings, job, token);
                }
            });
            clean.AddRange(job.CountOf(ImportCounters.Problems) == before ? [name] : []);
        }

        var steps = new AccountSteps(services, source, accounts, job, Options);
        if (import.HasUsers)
        {
            await GoOnAsync("users", () => steps.ImportUsersAsync(import, NamesOf(import), token));
        }

        string[] settled = [];
        clean.RemoveAll(import.Unsettled.Contains);
        await GoOnAsync("quotas", async () => settled = await steps.SettleQuotasAsync(import, [.. clean], token));
        return settled;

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
