using System.Globalization;
using Ambry.Admin.Api;
using Ambry.Metadata;

namespace Ambry.Admin.Minio;

/// <summary>The buckets' quotas, through the operations of the admin listener.</summary>
internal static class MinioQuotas
{
    public static readonly MinioOperation[] Operations =
    [
        new("GET get-bucket-quota", "GetBucketQuota", GetQuotaAsync),
        new("PUT set-bucket-quota", "SetBucketQuota", SetQuotaAsync),
    ];

    private static async Task<object?> GetQuotaAsync(MinioCall call)
    {
        call.Authorize();
        return (await FindQuotaAsync(call)).Bytes is { } bytes
            ? new { quota = bytes, size = bytes, rate = 0, requests = 0, quotatype = "hard" }
            : new { quota = 0, size = 0, rate = 0, requests = 0 };
    }

    /// <summary>A size of 0 lifts the limit. A limit on objects, which MinIO does not have, stays.</summary>
    private static async Task<object?> SetQuotaAsync(MinioCall call)
    {
        call.Authorize();
        MinioQuota wanted = call.Read<MinioQuota>();
        if (!wanted.IsHard || wanted.Rate != 0 || wanted.Requests != 0)
        {
            throw MinioErrors.Invalid("A quota is a hard limit on bytes.");
        }

        string? objects = (await FindQuotaAsync(call)).Objects?.ToString(CultureInfo.InvariantCulture);
        string? bytes = wanted.Bytes == 0 ? null : wanted.Bytes.ToString(CultureInfo.InvariantCulture);
        MinioErrors.Require((bytes ?? objects) is null
            ? await call.RunAsync(QuotaApi.RemoveForBucket, new RemoveQuotaRequest(call["bucket"]))
            : await call.RunAsync(QuotaApi.SetForBucket, new SetQuotaRequest(call["bucket"], bytes, objects)));
        return null;
    }

    private static async Task<Quota> FindQuotaAsync(MinioCall call)
    {
        BucketRecord bucket = await call.RequireBucketAsync();
        return (await call.Process.Store.Quotas.FindLimitedAsync(bucket, call.Token))?.Quota ?? default;
    }
}
