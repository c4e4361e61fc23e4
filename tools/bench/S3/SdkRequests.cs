using System.Globalization;
using System.IO.Hashing;
using System.Security.Cryptography;
using System.Text;

namespace Ambry.Bench.S3;

/// <summary>
/// Requests as the AWS SDKs send them: signed in the header and with a CRC32. Over TLS the checksum follows an unsigned
/// body in aws-chunked framing. Without TLS it is a header, and the body's SHA-256 is signed.
/// </summary>
internal sealed class SdkRequests
{
    private const string Checksum = "x-amz-checksum-crc32";

    private static readonly (string, string)[] ReadHeaders =
        [("x-amz-checksum-mode", "ENABLED"), (HeaderSigner.PayloadHeader, HashOf([]))];

    private readonly HeaderSigner _signer;
    private readonly (string, string)[] _writeHeaders;

    /// <param name="content">The content of each PUT.</param>
    public SdkRequests(S3Target target, byte[] content)
    {
        _signer = target.ToSigner();
        byte[] crc = Crc32.Hash(content);
        Array.Reverse(crc);
        string checksum = Convert.ToBase64String(crc);
        if (target.Endpoint.Scheme == Uri.UriSchemeHttp)
        {
            Body = content;
            _writeHeaders = [(Checksum, checksum), (HeaderSigner.PayloadHeader, HashOf(content))];
        }
        else
        {
            Body =
            [
                .. Encoding.ASCII.GetBytes($"{content.Length:x}\r\n"),
                .. content,
                .. Encoding.ASCII.GetBytes($"\r\n0\r\n{Checksum}:{checksum}\r\n\r\n"),
            ];
            _writeHeaders =
            [
                ("content-encoding", "aws-chunked"),
                (HeaderSigner.PayloadHeader, "STREAMING-UNSIGNED-PAYLOAD-TRAILER"),
                ("x-amz-decoded-content-length", content.Length.ToString(CultureInfo.InvariantCulture)),
                ("x-amz-trailer", Checksum),
            ];
        }

        _writeHeaders = [.. _writeHeaders, ("x-amz-sdk-checksum-algorithm", "CRC32")];
    }

    public byte[] Body { get; }

    /// <summary>Returns the header lines of a request, which are valid for 15 minutes.</summary>
    public IEnumerable<string> HeadersOf(Ask ask) => _signer
        .Sign(ask.Method, ask.Path, ask.Query, ask.Method == "PUT" ? _writeHeaders : ReadHeaders, Now)
        .Select(header => $"{header.Name}: {header.Value}")
        .Concat([$"amz-sdk-invocation-id: {Guid.NewGuid()}", "amz-sdk-request: attempt=1", "User-Agent: bench"]);

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    private static string HashOf(byte[] content) => Convert.ToHexStringLower(SHA256.HashData(content));
}
