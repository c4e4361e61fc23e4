using System.Net;
using System.Text.Json;
using Ambry.Configuration;
using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;
using Ambry.Import;
using Ambry.Metadata;
using Ambry.S3.Client;
using IamLog = Ambry.Identity.Iam.Log;

namespace Ambry.Admin.Minio.Import;

/// <summary>
/// Imports MinIO's users, groups, policies, service accounts and quotas into the root account. It only creates, and a
/// key signs nothing before all its limits are stored. Only one import of users may run at a time, because it replaces
/// the keys that an unfinished one has written.
/// </summary>
internal sealed class MinioAccountImport(IamServices iam, ShardedMetadataStore store) : IAccountImport
{
    /// <summary>This many of the largest policies fit in one transaction, and concurrent writes share a sync.</summary>
    private const int BatchLength = 32;

    private string RootId => iam.Keys.Iam.Root.Id;

    public async Task<bool> ImportUsersAsync(
        S3Client source, IImportReport report, bool isDryRun, CancellationToken token)
    {
        if (await ReadExportAsync(source, report, token) is not { } export)
        {
            return false;
        }

        int policies = export.Policies.Keys.Except(BuiltInPolicies.OfMinio.Select(policy => policy.Name)).Count();
        report.Note(
            $"MinIO has {Count(export.Users.Count, "user", "users")}, {Count(export.Groups.Count, "group", "groups")}, "
            + $"{Count(export.ServiceAccounts.Count, "service account", "service accounts")} and "
            + $"{Count(policies, "policy", "policies")} besides the built-in ones.");
        string? root = source.Keys is { SessionToken: null } keys ? export.FindRoot(keys.AccessKey) : null;
        if (root is null || !iam.Keys.IsConfigured(root))
        {
            report.Note("MinIO does not export its root keys. Applications that use them need the same ones here.");
        }

        IReadOnlyList<CredentialRecord> stored = await iam.Credentials.ListAsync(token);
        var plan = new MinioAccountPlan(export, await iam.Store.ReadAsync(RootId, token), stored, iam, report);
        plan.Make(root);
        if (!isDryRun)
        {
            await ApplyAsync(plan, source.Endpoint.Authority, report, token);
        }

        return true;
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

            if (quota.Bytes != 0)
            {
                found++;
                await SetQuotaAsync(bucket, quota, report, isDryRun, token);
            }
        }

        if (found > 0)
        {
            report.Note($"MinIO has {Count(found, "bucket quota", "bucket quotas")}.");
        }
    }

    private static string Count(int count, string one, string many) => $"{count} {(count == 1 ? one : many)}";

    private static string Explain(S3ClientException refusal, string action) =>
        $"MinIO refuses the call with {IamErrors.Quote(refusal.Code)}. "
        + (refusal.Status == HttpStatusCode.Forbidden
            ? $"The source's key needs the action admin:{action}."
            : "Its release may lack the call, or a proxy may block it.");

    private static async Task<MinioExport?> ReadExportAsync(
        S3Client source, IImportReport report, CancellationToken token)
    {
        const string Failed = "Users, groups, policies and service accounts are not imported.";
        try
        {
            if (await MinioAdminSource.GetAsync(source, "export-iam", bucket: null, token) is { } body
                && MinioExport.Read(body) is { } export)
            {
                return export;
            }

            report.Note("The source is no MinIO, so users are not imported from it.");
        }
        catch (S3ClientException refusal) when (MinioAdminSource.IsFinal(refusal))
        {
            report.Fail($"{Failed} {Explain(refusal, "ExportIAM")}");
        }
        catch (InvalidDataException fault)
        {
            report.Fail($"{Failed} MinIO's export cannot be read. {fault.Message}");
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
            report.Fail($"Quotas are not imported. {Explain(refusal, "GetBucketQuota")}");
            return null;
        }
        catch (JsonException)
        {
            // Another store has answered.
            return null;
        }
    }

    /// <summary>A limit on objects, which MinIO does not have, stays.</summary>
    private async Task SetQuotaAsync(
        string name, MinioQuota wanted, IImportReport report, bool isDryRun, CancellationToken token)
    {
        BucketRecord? bucket = await store.FindBucketAsync(name, token);
        UsageLine? line = bucket is null ? null : await store.Quotas.FindLimitedAsync(bucket, token);
        Quota here = line?.Quota ?? default;
        if (!wanted.IsHard)
        {
            report.Fail($"The quota of the bucket {name} is not imported. It is no hard limit on bytes.");
        }
        else if (here.Bytes is { } bytes && bytes != wanted.Bytes)
        {
            report.Fail(
                $"The quota of the bucket {name} is not imported. It is {Quantity.Format(wanted.Bytes)} at MinIO, and "
                + $"stays {Quantity.Format(bytes)} here.");
        }
        else if (here.Bytes is null && bucket is not null && !isDryRun)
        {
            await store.Quotas.SetAsync(bucket, here with { Bytes = wanted.Bytes }, token);
        }
    }

    /// <summary>
    /// A user's key comes first and signs nothing until the user exists. After an interruption a user is therefore
    /// either complete or absent.
    /// </summary>
    private async Task ApplyAsync(MinioAccountPlan plan, string origin, IImportReport report, CancellationToken token)
    {
        HashSet<string> written = await CreateKeysAsync(plan.Keys.Where(key => key.Service is null), report, token);
        IEnumerable<IamEntity> entities = plan.Entities.Where(one => one is not IamUser || written.Contains(one.Name));
        foreach (IamEntity[] batch in entities.Chunk(BatchLength))
        {
            try
            {
                await iam.Store.ChangeAsync(RootId, edit => Array.ConvertAll(batch, one => edit.Put(one)), token);
            }
            catch (QueryException fault) when (fault.Error == QueryErrors.LimitExceeded)
            {
                report.Fail($"The import of users stops at {batch[0].Kind.Word} '{batch[0].Name}'. {fault.Message}");
                return;
            }
            catch (QueryException fault)
            {
                // The plan of the repetition reports the entity that came first.
                throw new IOException($"The IAM entities have changed during the import. {fault.Message}", fault);
            }

            Array.ForEach(batch, one => IamLog.EntityImported(iam.Audit, origin, one.Kind.Word, one.Name));
        }

        IamAccount account = await iam.Store.ReadAsync(RootId, token);
        IEnumerable<NewCredential> services = plan.Keys.Where(key => key.Service is not null)
            .Where(key => key.IamUserId is not { } id || account.FindById<IamUser>(id) is not null);
        foreach (NewCredential[] batch in services.Chunk(BatchLength))
        {
            foreach (string accessKey in await CreateKeysAsync(batch, report, token))
            {
                IamLog.EntityImported(iam.Audit, origin, "service account", accessKey);
            }
        }
    }

    /// <summary>Returns the access keys that are stored.</summary>
    private async Task<HashSet<string>> CreateKeysAsync(
        IEnumerable<NewCredential> keys, IImportReport report, CancellationToken token)
    {
        HashSet<string> written = [];
        foreach (NewCredential[] batch in keys.Chunk(BatchLength))
        {
            string?[] created = await Task.WhenAll(batch.Select(key => CreateKeyAsync(key, report, token)));
            written.UnionWith(created.OfType<string>());
            await iam.RefreshKeysAsync(created.OfType<string>(), token);
        }

        return written;
    }

    /// <summary>Returns the access key, or null after a refusal.</summary>
    private async Task<string?> CreateKeyAsync(NewCredential key, IImportReport report, CancellationToken token)
    {
        string accessKey = key.AccessKey!;
        if (await iam.Credentials.FindAsync(accessKey, token) is { } old
            && MinioUsers.IsLeftOver(old, await iam.Store.ReadAsync(RootId, token))
            && await iam.Credentials.DeleteAsync(accessKey, token) != MetadataError.None)
        {
            throw new IOException($"The unused access key {accessKey} cannot be removed just now.");
        }

        (_, ServiceResult answer) = await iam.Credentials.CreateAsync(key, token);
        if (answer.IsTemporary)
        {
            throw new IOException(answer.Fault);
        }

        if (answer.Fault is { } fault)
        {
            string kind = key.Service is null ? "user" : "service account";
            report.Fail($"The {kind} '{accessKey}' is not imported: {fault}.");
            return null;
        }

        return accessKey;
    }
}
