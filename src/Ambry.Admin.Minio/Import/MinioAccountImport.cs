using System.Net;
using System.Text.Json;
using Ambry.Configuration;
using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Import;
using Ambry.Import.Drives;
using Ambry.Import.Setup;
using Ambry.Metadata;
using Ambry.S3.Client;

namespace Ambry.Admin.Minio.Import;

/// <summary>
/// Imports MinIO's users, groups, policies, service accounts and quotas into the root account. A key signs nothing
/// before all its limits are stored. Only one import of users may run at a time, because it replaces the keys that an
/// unfinished one has written.
/// </summary>
internal sealed class MinioAccountImport(IamServices iam, ShardedMetadataStore store) : IAccountImport
{
    private const string QuotaName = ImportedSetting.Quota;

    private readonly BucketLedgers _ledgers = new(store);

    private AccountScope Scope { get; init; } = new("source");

    private string RootId => iam.Keys.Iam.Root.Id;

    public IAccountImport For(AccountScope scope) => new MinioAccountImport(iam, store) { Scope = scope };

    public async Task<bool> ImportUsersAsync(
        S3Client source, IImportReport report, bool isDryRun, CancellationToken token)
    {
        // An earlier release has brought the users of this fall-back, and any of them may have been deleted since.
        AccountLedger ledger = await AccountLedger.ReadAsync(iam, Scope.Origin, token);
        if (ledger.IsNew && Scope.HasSwitched)
        {
            report.Note("The users are managed here, and no longer follow the source.");
            return true;
        }

        if (await ReadExportAsync(source, wasShown: !ledger.IsNew, report, token) is not { } export)
        {
            return false;
        }

        string? root = source.Keys is { SessionToken: null } keys ? export.FindRoot(keys.AccessKey) : null;
        await FollowAsync((export, source.Endpoint.Authority, root), ledger, report, isDryRun, token);
        return true;
    }

    public async Task<bool> ImportUsersAsync(
        DriveSource source, IImportReport report, bool isDryRun, CancellationToken token)
    {
        if (await DriveAccounts.TryExportAsync(source, report, token) is not { } export)
        {
            return false;
        }

        string? root = source.Root.AccessKey is { } own && export.FindRoot(own) == own ? own : null;
        AccountLedger ledger = await AccountLedger.ReadAsync(iam, Scope.Origin, token);
        await FollowAsync((export, "MinIO's drives", root), ledger, report, isDryRun, token);
        return true;
    }

    public async Task ImportQuotasAsync(
        DriveSource source, IReadOnlyList<string> buckets, IImportReport report, bool isDryRun, CancellationToken token)
    {
        foreach (string bucket in buckets)
        {
            try
            {
                if (await source.FindQuotaAsync(bucket, token) is { } json
                    && JsonSerializer.Deserialize<MinioQuota>(json is "" ? "{}" : json, JsonSerializerOptions.Web)
                        is { } quota)
                {
                    await FollowQuotaAsync(bucket, quota, report, isDryRun, token);
                }
            }
            catch (JsonException)
            {
                report.Differ(Waivers.Settings, $"The quota of the bucket {bucket} has an unknown form.");
            }
        }
    }

    public async Task ImportQuotasAsync(
        S3Client source, IReadOnlyList<string> buckets, IImportReport report, bool isDryRun, CancellationToken token)
    {
        int found = 0;
        foreach (string bucket in buckets)
        {
            if (await ReadQuotaAsync(source, bucket, report, token) is not { } quota)
            {
                break;
            }

            found += quota.Bytes == 0 ? 0 : 1;
            await FollowQuotaAsync(bucket, quota, report, isDryRun, token);
        }

        if (found > 0)
        {
            report.Note($"MinIO has {Count(found, "bucket quota", "bucket quotas")}.");
        }
    }

    public async Task LiftQuotaAsync(string name, CancellationToken token)
    {
        if (await store.FindBucketAsync(name, token) is { } bucket
            && await store.Quotas.FindLimitedAsync(bucket, token) is { Quota: { Bytes: not null } here }
            && IsAsLeft((await _ledgers.ReadAsync(bucket, token)).Settings.GetValueOrDefault(QuotaName), here))
        {
            await SetQuotaAsync(bucket, here with { Bytes = null }, lifted: here.Bytes, token);
        }
    }

    public async Task RestoreQuotaAsync(string name, CancellationToken token)
    {
        if (await store.FindBucketAsync(name, token) is not { } bucket
            || (await _ledgers.ReadAsync(bucket, token)).Settings.GetValueOrDefault(QuotaName)?.Lifted is not { } bytes)
        {
            return;
        }

        Quota here = (await store.Quotas.FindLimitedAsync(bucket, token))?.Quota ?? default;
        if (here.Bytes is null)
        {
            await SetQuotaAsync(bucket, here with { Bytes = bytes }, lifted: null, token);
        }
        else
        {
            // A quota that was set here meanwhile stays.
            var before = new ImportedSetting(Scope.Origin, $"{bytes}", $"{bytes}");
            await _ledgers.ChangeAsync(bucket, ledger => ledger.With(QuotaName, before), token);
        }
    }

    private static string Count(int count, string one, string many) => $"{count} {(count == 1 ? one : many)}";

    private static string Explain(S3ClientException refusal, string action) =>
        $"MinIO refuses the call with {IamErrors.Quote(refusal.Code)}. "
        + (refusal.Status == HttpStatusCode.Forbidden
            ? $"The source's key needs the action admin:{action}."
            : "Its release may lack the call, or a proxy may block it.");

    private static async Task<MinioExport?> ReadExportAsync(
        S3Client source, bool wasShown, IImportReport report, CancellationToken token)
    {
        string failed = "Users, groups, policies and service accounts are not imported."
            + (wasShown ? " Those of an earlier run keep their rights." : "");
        try
        {
            if (await MinioAdminSource.GetAsync(source, "export-iam", bucket: null, token) is { } body
                && MinioExport.Read(body) is { } export)
            {
                return export;
            }

            if (wasShown)
            {
                report.Differ(Waivers.Users, $"{failed} The source no longer answers MinIO's admin calls.");
            }
            else
            {
                report.Note("The source is no MinIO, so users are not imported from it.");
            }
        }
        catch (S3ClientException refusal) when (MinioAdminSource.IsFinal(refusal))
        {
            report.Differ(Waivers.Users, $"{failed} {Explain(refusal, "ExportIAM")}");
        }
        catch (InvalidDataException fault)
        {
            report.Differ(Waivers.Users, $"{failed} MinIO's export cannot be read. {fault.Message}");
        }

        return null;
    }

    /// <summary>Returns null if the source shows no quotas at all.</summary>
    private static async Task<MinioQuota?> ReadQuotaAsync(
        S3Client source, string bucket, IImportReport report, CancellationToken token)
    {
        try
        {
            return await MinioAdminSource.GetAsync(source, "get-bucket-quota", bucket, token) is { } body
                ? JsonSerializer.Deserialize<MinioQuota>(body, JsonSerializerOptions.Web)
                : null;
        }
        catch (S3ClientException refusal) when (refusal.Code is "NoSuchBucket" or "XMinioAdminNoSuchQuotaConfiguration")
        {
            return new MinioQuota(0, 0, 0, 0, QuotaType: null);
        }
        catch (S3ClientException refusal) when (MinioAdminSource.IsFinal(refusal))
        {
            report.Differ(Waivers.Settings, $"Quotas are not imported. {Explain(refusal, "GetBucketQuota")}");
            return null;
        }
        catch (JsonException)
        {
            // Another store has answered.
            return null;
        }
    }

    private async Task FollowAsync(
        (MinioExport Export, string Name, string? Root) source,
        AccountLedger ledger,
        IImportReport report,
        bool isDryRun,
        CancellationToken token)
    {
        (MinioExport export, string from, string? root) = source;
        int policies = export.Policies.Keys.Except(BuiltInPolicies.OfMinio.Select(policy => policy.Name)).Count();
        report.Note(
            $"MinIO has {Count(export.Users.Count, "user", "users")}, {Count(export.Groups.Count, "group", "groups")}, "
            + $"{Count(export.ServiceAccounts.Count, "service account", "service accounts")} and "
            + $"{Count(policies, "policy", "policies")} besides the built-in ones.");
        if (root is null || !iam.Keys.IsConfigured(root))
        {
            report.Note("MinIO does not export its root keys. Applications that use them need the same ones here.");
        }

        IReadOnlyList<CredentialRecord> stored = await iam.Credentials.ScanAsync(token).ToListAsync(token);
        var changes = new AccountChanges(await iam.Store.ReadAsync(RootId, token), stored, ledger, Scope, iam, report);
        if (ledger.IsNew && Scope.InheritedSince is { } since)
        {
            changes.SuspectSince(since);
        }

        new MinioAccountPlan(export, changes, iam, report).Make(root, Scope.OtherBuckets);
        if (!isDryRun)
        {
            await ledger.SaveAsync(token);
            if (await new AccountWriter(iam, from, report).ApplyAsync(changes, token))
            {
                ledger.Complete();
                await ledger.SaveAsync(token);
            }
        }
    }

    /// <summary>A limit on objects, which MinIO does not have, stays.</summary>
    private async Task FollowQuotaAsync(
        string name, MinioQuota there, IImportReport report, bool isDryRun, CancellationToken token)
    {
        long? wanted = there.Bytes == 0 ? null : there.Bytes;
        if (wanted is not null && !there.IsHard)
        {
            report.Differ(Waivers.Settings, $"The quota of the bucket {name} is not imported. It is no hard limit.");
            return;
        }

        if (await store.FindBucketAsync(name, token) is not { } bucket)
        {
            return;
        }

        Quota here = (await store.Quotas.FindLimitedAsync(bucket, token))?.Quota ?? default;
        BucketLedger ledger = await _ledgers.ReadAsync(bucket, token);
        ImportedSetting? made = ledger.Settings.GetValueOrDefault(QuotaName);
        bool follows = made?.Origin == Scope.Origin
            ? IsAsLeft(made, here) || Scope.Restores
            : wanted is not null && (here.Bytes is null || (ledger.IsInherited && here.Bytes == wanted));
        if (follows && !isDryRun)
        {
            await SetQuotaAsync(bucket, here with { Bytes = wanted }, lifted: null, token);
        }
        else if (!follows && made?.Origin == Scope.Origin && made.There == $"{wanted}")
        {
            report.Tally(ImportCounters.Kept, $"The quota of the bucket {name} was changed here, and stays.");
        }
        else if (!follows && wanted is { } bytes && here.Bytes != bytes)
        {
            report.Differ(
                Waivers.LocalChanges,
                $"The quota of the bucket {name} is not imported. It is {Quantity.Format(bytes)} at MinIO, and "
                + $"stays {(here.Bytes is { } own ? Quantity.Format(own) : "removed")} here.");
        }
    }

    private bool IsAsLeft(ImportedSetting? made, Quota here) =>
        made?.Origin == Scope.Origin && (made.Here is null || made.Here == $"{here.Bytes}");

    /// <summary>The ledger keeps a lifted quota until its successor is stored.</summary>
    private async Task SetQuotaAsync(BucketRecord bucket, Quota quota, long? lifted, CancellationToken token)
    {
        var made = new ImportedSetting(Scope.Origin, $"{quota.Bytes}", $"{quota.Bytes}") { Lifted = lifted };
        await _ledgers.ChangeAsync(bucket, Announce, token);
        await store.Quotas.SetAsync(bucket, quota, token);
        await _ledgers.ChangeAsync(bucket, ledger => ledger.With(QuotaName, made), token);

        BucketLedger Announce(BucketLedger ledger) => ledger.With(
            QuotaName,
            made with { Here = null, Lifted = lifted ?? ledger.Settings.GetValueOrDefault(QuotaName)?.Lifted });
    }
}
