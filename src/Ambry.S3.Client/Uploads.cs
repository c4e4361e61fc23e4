using System.Globalization;
using System.Text;
using System.Xml.Linq;

namespace Ambry.S3.Client;

/// <summary>Uploads a stream of any length, with one part in memory.</summary>
public static class Uploads
{
    public const int PartBytesMin = 16 << 20;

    private const int PartsMax = 10_000;

    /// <summary>The object appears whole or not at all. A failed upload of several parts is aborted.</summary>
    /// <param name="target">The path and the headers of the object.</param>
    /// <param name="lengthHint">Chooses the size of the parts. The stream's end decides the object's length.</param>
    public static async Task UploadAsync(
        this S3Client s3, ClientRequest target, Stream content, long lengthHint, CancellationToken token)
    {
        byte[] buffer = GC.AllocateUninitializedArray<byte>((int)Math.Max(PartBytesMin, (lengthHint / PartsMax) + 1));
        int count = await content.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, token);
        if (count < buffer.Length)
        {
            await s3.SendAsync(target with { Method = HttpMethod.Put, Body = buffer.AsMemory(0, count) }, token);
            return;
        }

        XElement begun =
            await s3.ReadDocumentAsync(target with { Method = HttpMethod.Post, Query = [("uploads", "")] }, token);
        var upload = new ClientRequest(HttpMethod.Post, target.Path) { Query = [("uploadId", begun.Text("UploadId"))] };
        bool isComplete = false;
        try
        {
            var parts = new XElement("CompleteMultipartUpload");
            for (int number = 1; count > 0; number++)
            {
                parts.Add(await UploadPartAsync(s3, upload, number, buffer.AsMemory(0, count), token));
                count = await content.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, token);
            }

            await s3.ReadDocumentAsync(upload with { Body = Encoding.UTF8.GetBytes(parts.ToString()) }, token);
            isComplete = true;
        }
        finally
        {
            if (!isComplete)
            {
                // The caller gets the first fault, whatever becomes of the abort.
                Task abort = s3.SendAsync(upload with { Method = HttpMethod.Delete }, CancellationToken.None);
                await abort.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private static async Task<XElement> UploadPartAsync(
        S3Client s3, ClientRequest upload, int number, ReadOnlyMemory<byte> bytes, CancellationToken token)
    {
        var part = upload with
        {
            Method = HttpMethod.Put,
            Query = [.. upload.Query, ("partNumber", number.ToString(CultureInfo.InvariantCulture))],
            Body = bytes,
        };
        using HttpResponseMessage response = await s3.OpenAsync(part, token);
        string? tag = response.Headers.TryGetValues("ETag", out var tags) ? tags.First() : null;
        return new XElement("Part", new XElement("PartNumber", number), new XElement("ETag", tag));
    }
}
