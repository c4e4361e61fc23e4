using System.Net;
using Ambry.S3.Client;

namespace Ambry.Admin.Minio.Import;

/// <summary>Reads the admin API of a source that may be MinIO or any other store. Stateless.</summary>
internal static class MinioAdminSource
{
    /// <summary>Whether a repetition would get the same refusal.</summary>
    public static bool IsFinal(S3ClientException refusal) =>
        (int)refusal.Status is 501 or (< 500 and not (408 or 429));

    /// <summary>
    /// Returns null if the source is no MinIO. Stops reading beyond <see cref="MinioExport.ArchiveBytesMax"/>.
    /// </summary>
    /// <exception cref="S3ClientException">MinIO refuses the call, or the source is busy.</exception>
    public static async Task<byte[]?> GetAsync(S3Client source, string call, string? bucket, CancellationToken token)
    {
        var request = new ClientRequest(HttpMethod.Get, $"minio/admin/v3/{call}")
        {
            Query = [("bucket", bucket)],
            Region = "",
        };
        try
        {
            using HttpResponseMessage response = await source.OpenAsync(request, token);

            // Another store may serve an object of its bucket "minio". The object's writer must not choose our users.
            return response.Headers.NonValidated.Contains("ETag") ? null : await ReadAsync(response, token);
        }
        catch (S3ClientException refusal) when (
            IsFinal(refusal) && !refusal.Code.StartsWith("XMinio", StringComparison.Ordinal))
        {
            if (refusal.Status == HttpStatusCode.NotImplemented || !await IsMinioAsync(source, token))
            {
                return null;
            }

            throw;
        }
    }

    /// <summary>Other stores use the same error codes, and a proxy replaces the header Server.</summary>
    private static async Task<bool> IsMinioAsync(S3Client source, CancellationToken token)
    {
        try
        {
            using HttpResponseMessage response =
                await source.OpenAsync(new ClientRequest(HttpMethod.Get, "minio/health/live") { Region = "" }, token);
            return response.IsSuccessStatusCode;
        }
        catch (S3ClientException refusal) when (IsFinal(refusal))
        {
            return false;
        }
    }

    private static async Task<byte[]> ReadAsync(HttpResponseMessage response, CancellationToken token)
    {
        await using Stream body = await response.Content.ReadAsStreamAsync(token);
        using var kept = new MemoryStream();
        byte[] buffer = new byte[16 * 1024];
        while (kept.Length <= MinioExport.ArchiveBytesMax && await body.ReadAsync(buffer, token) is > 0 and var count)
        {
            kept.Write(buffer, 0, count);
        }

        return kept.ToArray();
    }
}
