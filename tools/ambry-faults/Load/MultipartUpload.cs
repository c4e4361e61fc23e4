using System.Globalization;
using System.Net;
using System.Text;
using System.Xml.Linq;

namespace Ambry.Faults.Load;

/// <summary>Runs a multipart upload as one request. Returns the response of the failed step, or of the last.</summary>
internal static class MultipartUpload
{
    /// <summary>S3's minimum size of every part but the last.</summary>
    public const int PartBytes = 5 * 1024 * 1024;

    public static async Task<S3Answer> SendAsync(S3Client s3, string path, ReadOnlyMemory<byte> content)
    {
        S3Answer begun = await s3.SendAsync(HttpMethod.Post, path, "uploads=");
        if (begun.Status != HttpStatusCode.OK)
        {
            return begun;
        }

        XElement upload = XDocument.Parse(Encoding.UTF8.GetString(begun.Content)).Root!;
        string id = Uri.EscapeDataString(upload.Element(upload.Name.Namespace + "UploadId")!.Value);
        var parts = new StringBuilder("<CompleteMultipartUpload>");
        for (int number = 1, offset = 0; offset < content.Length; number++, offset += PartBytes)
        {
            ReadOnlyMemory<byte> part = content.Slice(offset, Math.Min(PartBytes, content.Length - offset));
            S3Answer answer = await s3.SendAsync(
                HttpMethod.Put, path, string.Create(CultureInfo.InvariantCulture, $"partNumber={number}&uploadId={id}"),
                part);
            if (answer.Status != HttpStatusCode.OK)
            {
                return answer;
            }

            parts.Append(CultureInfo.InvariantCulture, $"<Part><PartNumber>{number}</PartNumber>");
            parts.Append(CultureInfo.InvariantCulture, $"<ETag>{answer.ETag}</ETag></Part>");
        }

        parts.Append("</CompleteMultipartUpload>");
        S3Answer completed = await s3.SendAsync(
            HttpMethod.Post, path, $"uploadId={id}", Encoding.UTF8.GetBytes(parts.ToString()));

        // An error may follow the 200 status, which S3 sends early to keep the connection alive.
        return completed.Status == HttpStatusCode.OK && !completed.Content.AsSpan().IndexOf("<ETag>"u8).Equals(-1)
            ? completed
            : completed with { Status = completed.Status == HttpStatusCode.OK ? null : completed.Status };
    }
}
