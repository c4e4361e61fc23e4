using Ambry.Import.Drives;
using Ambry.Import.Sources;
using Ambry.Protocol;
using Ambry.S3.Client;

namespace Ambry.Import;

/// <summary>Imports the users and the quotas for a run or for the end of an import. One caller at a time.</summary>
internal sealed class AccountSteps(
    ImportServices services, IImportSource source, IAccountImport accounts, IImportJob job, ImportOptions options)
{
    /// <summary>Returns whether all users have arrived.</summary>
    public async Task<bool> ImportUsersAsync(ImportDefinition import, string[] buckets, CancellationToken token)
    {
        long before = job.CountOf(ImportCounters.Problems);
        bool isShown = false;
        buckets = [.. buckets.Union(import.Released.Keys)];
        await services.UsersGate.WaitAsync(token);
        try
        {
            IAccountImport scoped = accounts.For(await ScopeOfAsync(import, buckets, token));
            isShown = source is DriveSource drives
                && await scoped.ImportUsersAsync(drives, job, options.IsDryRun, token);
            await CallAsync(
                buckets,
                async (s3, stop) => isShown = await scoped.ImportUsersAsync(s3, job, options.IsDryRun, stop),
                token);
        }
        finally
        {
            services.UsersGate.Release();
        }

        return isShown && job.CountOf(ImportCounters.Problems) == before;
    }

    public Task ImportQuotasAsync(ImportDefinition import, string[] buckets, CancellationToken token) =>
        ImportQuotasAsync(import, buckets, job, options.IsDryRun, token);

    /// <summary>Gives buckets their quotas, and returns those whose quota has no problem.</summary>
    public async Task<string[]> SettleQuotasAsync(ImportDefinition import, string[] buckets, CancellationToken token)
    {
        long before = job.CountOf(ImportCounters.Problems);
        await ImportQuotasAsync(import, buckets, token);
        List<string> settled = [];
        foreach (string name in buckets)
        {
            var probe = new ProblemProbe(import.Waived);
            if (job.CountOf(ImportCounters.Problems) > before)
            {
                await ImportQuotasAsync(import, [name], probe, isDryRun: true, token);
            }

            if (!probe.HasProblem)
            {
                // The source may not have shown a quota, and a bucket must not leave without its former one.
                await RestoreQuotaAsync(import, name, token);
                settled.Add(name);
            }
        }

        return [.. settled];
    }

    public Task LiftQuotaAsync(ImportDefinition import, string bucket, CancellationToken token) =>
        accounts.For(new AccountScope(import.Origin)).LiftQuotaAsync(bucket, token);

    public Task RestoreQuotaAsync(ImportDefinition import, string bucket, CancellationToken token) =>
        accounts.For(new AccountScope(import.Origin)).RestoreQuotaAsync(bucket, token);

    private Task ImportQuotasAsync(
        ImportDefinition import, string[] buckets, IImportReport report, bool isDryRun, CancellationToken token)
    {
        IAccountImport scoped = accounts.For(new AccountScope(import.Origin) { Restores = options.Restores });
        return source is DriveSource drives
            ? scoped.ImportQuotasAsync(drives, buckets, report, isDryRun, token)
            : CallAsync(buckets, (s3, stop) => scoped.ImportQuotasAsync(s3, buckets, report, isDryRun, stop), token);
    }

    private async Task CallAsync(
        string[] buckets, Func<S3Client, CancellationToken, Task> call, CancellationToken token)
    {
        if (source is S3Source s3 && buckets is [var any, ..])
        {
            await s3.Calls.RunLongAsync(any, call, token);
        }
    }

    private async Task<AccountScope> ScopeOfAsync(ImportDefinition import, string[] buckets, CancellationToken token)
    {
        var all = (await services.Ledgers.ListAsync(token))
            .FindAll(one => one.Bucket.Owner == services.Options.OwnerId);
        return new AccountScope(import.Origin)
        {
            Restores = options.Restores,
            HasSwitched = import.HasUsers,
            InheritedSince = all.Where(one => one.Ledger.IsInherited && buckets.Contains(one.Bucket.Name))
                .Min(one => (DateTimeOffset?)one.Bucket.CreatedAt),
            OtherBuckets = [.. all.Where(one => one.Ledger.IsShared(import.Origin)).Select(one => one.Bucket.Name)],
        };
    }

    private sealed class ProblemProbe(IReadOnlyList<string> waived) : IImportReport
    {
        public bool HasProblem { get; private set; }

        public void Note(PlainText line)
        {
        }

        public void Fail(PlainText line) => HasProblem = true;

        public void Differ(string waiver, PlainText line) => HasProblem |= !waived.Contains(waiver);
    }
}
