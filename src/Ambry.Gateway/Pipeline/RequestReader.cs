using System.Text;
using Ambry.S3.Errors;
using Ambry.S3.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// Reads the raw request head from ASP.NET. Never uses the framework's decoded path, which normalises slashes and
/// escapes that are part of keys.
/// </summary>
internal static class RequestReader
{
    private static readonly UTF8Encoding StrictUtf8 =
        new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    public static S3Request Read(HttpContext http, int headerBytesMax)
    {
        var headers = new S3Headers(http.Request.Headers.Count);
        var bytes = 0;
        foreach (var header in http.Request.Headers)
        {
            var lines = ConnectionHeader.HasName(header.Key) ? ConnectionHeader.AsSent(header.Value) : header.Value;
            foreach (var line in lines)
            {
                var value = Text(line ?? string.Empty);
                bytes += header.Key.Length + (line?.Length ?? 0);
                headers.Add(header.Key, value);
            }
        }

        var raw = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        var request = new S3Request(http.Request.Method, raw, http.Request.Headers.Host.ToString(), headers);
        return bytes <= headerBytesMax ? request : throw new S3Exception(S3Errors.RequestHeaderSectionTooLarge);
    }

    // Kestrel decodes each byte as one character, so that no byte causes a bare 400. Most clients send UTF-8.
    private static string Text(string latin1)
    {
        if (Ascii.IsValid(latin1))
        {
            return latin1;
        }

        try
        {
            return StrictUtf8.GetString(Encoding.Latin1.GetBytes(latin1));
        }
        catch (DecoderFallbackException)
        {
            return latin1;
        }
    }
}
