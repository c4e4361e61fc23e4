using System.Buffers.Binary;
using System.Security.Cryptography;
using Ambry.Protocol;
using Ambry.S3.Client;

namespace Ambry.Backup.Targets;

/// <summary>
/// Gives each upload to one target a checksum that the target checks. Every S3 checks an MD5, but that costs more than
/// the rest of a run. So large files also get a CRC32C, and only that once the target has confirmed one. Some servers
/// refuse the header, or close the connection. Thread safe.
/// </summary>
internal sealed class UploadChecksums
{
    private const string CrcHeader = "x-amz-checksum-crc32c";
    private const int LargeBytes = 1 << 20;

    private volatile Support _crc;

    private enum Support
    {
        Unknown,
        Confirmed,
        Missing,
    }

    public static ClientRequest WithMd5(ClientRequest request, ReadOnlyMemory<byte> body) =>
        request.With("content-md5", Convert.ToBase64String(MD5.HashData(body.Span)));

    /// <param name="needsMd5">Some servers demand it of a locked object.</param>
    public async Task PutAsync(
        S3Client s3, ClientRequest put, ReadOnlyMemory<byte> body, bool needsMd5, CancellationToken token)
    {
        Support crc = needsMd5 || body.Length < LargeBytes ? Support.Missing : _crc;
        ClientRequest safe = crc == Support.Confirmed ? put : WithMd5(put, body);
        if (crc == Support.Missing)
        {
            await s3.SendAsync(safe, token);
            return;
        }

        byte[] bytes = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, Crc32C.Compute(body.Span));
        string sum = Convert.ToBase64String(bytes);
        try
        {
            using HttpResponseMessage response = await s3.OpenAsync(safe.With(CrcHeader, sum), token);
            bool isConfirmed = response.Headers.TryGetValues(CrcHeader, out var echoed) && echoed.Contains(sum);
            _crc = isConfirmed ? Support.Confirmed : Support.Missing;
        }
        catch (Exception fault) when (
            crc == Support.Unknown && fault is S3ClientException or HttpRequestException or IOException)
        {
            _crc = Support.Missing;
            await s3.SendAsync(safe, token);
        }
    }
}
