using System.IO.Compression;
using System.Net;
using Ambry.S3.Client;

namespace Ambry.Integration.Tests.Mutation;

/// <summary>A store that gives the same answer to every request.</summary>
internal sealed class FixedSource(byte[] body, HttpStatusCode status = HttpStatusCode.OK) : HttpMessageHandler
{
    public static S3Client ClientOf(HttpClient http) =>
        new(http, new Uri("http://source.test"), new S3Keys("root", "secret"), TimeProvider.System)
        {
            Addressing = S3Addressing.Path,
        };

    public static byte[] Zip(IEnumerable<(string Name, byte[] Content)> files)
    {
        using var bytes = new MemoryStream();
        using (var zip = new ZipArchive(bytes, ZipArchiveMode.Create))
        {
            foreach ((string name, byte[] content) in files)
            {
                ZipArchiveEntry entry = zip.CreateEntry(name, CompressionLevel.Fastest);
                entry.LastWriteTime = DateTimeOffset.UnixEpoch.AddYears(50);
                using Stream file = entry.Open();
                file.Write(content);
            }
        }

        return bytes.ToArray();
    }

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken token) =>
        Task.FromResult(new HttpResponseMessage(status) { Content = new ByteArrayContent(body) });
}
