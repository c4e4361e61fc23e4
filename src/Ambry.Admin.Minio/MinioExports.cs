using System.Text;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin.Minio;

/// <summary>Refuses `mc admin cluster iam` and `bucket` in words that `mc` prints.</summary>
internal static class MinioExports
{
    /// <summary>It must have no colon; see <see cref="TryWriteAsync"/>.</summary>
    private const string Advice = "Ambry.S3 neither exports nor imports MinIO's archives of users and buckets. "
        + "Use 'ambryctl mapping backup' to keep them, and 'ambryctl import start' to take them from a MinIO.";

    public static string? FindAdvice(string route) => route is "export-iam" or "export-bucket-metadata"
        or "import-iam" or "import-iam-v2" or "import-bucket-metadata" ? Advice : null;

    /// <summary>
    /// For an export, `mc` discards an error's body before it parses it, and prints "unexpected end of JSON input". The
    /// only text of the server that it prints at once is a trailer that is no header, so the advice goes there too.
    /// Returns false for any other request.
    /// </summary>
    public static async Task<bool> TryWriteAsync(HttpContext http, byte[] error)
    {
        HttpRequest request = http.Request;
        if (http.Response.StatusCode != StatusCodes.Status501NotImplemented || !HttpMethods.IsGet(request.Method)
            || !HttpProtocol.IsHttp11(request.Protocol) || !MinioCall.IsOfGoClient(request)
            || FindAdvice(request.Path.Value!.Split('/')[^1]) is null)
        {
            return false;
        }

        // Kestrel leaves the framing to an application that sets this header.
        (http.Response.Headers.TransferEncoding, http.Response.Headers.Connection) = ("chunked", "close");
        string framed = $"{error.Length:x}\r\n{Encoding.UTF8.GetString(error)}\r\n0\r\n{Advice}\r\n\r\n";
        await http.Response.WriteAsync(framed, CancellationToken.None);
        return true;
    }
}
