namespace Ambry.Admin.Minio;

/// <summary>A bucket's quota as MinIO's admin API writes it.</summary>
/// <param name="Quota">The name of the size in older clients.</param>
internal sealed record MinioQuota(long Size, long Quota, long Rate, long Requests, string? QuotaType)
{
    /// <summary>0 for no limit.</summary>
    public long Bytes => Size != 0 ? Size : Quota;

    /// <summary>Whether writes beyond the limit fail. The type "fifo" of old releases deletes objects.</summary>
    public bool IsHard => Bytes >= 0 && QuotaType is null or "" or "hard";
}
