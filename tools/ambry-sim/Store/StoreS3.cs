using System.Buffers.Binary;
using System.Net;
using System.Text;
using System.Xml.Linq;
using Ambry.S3.Client;
using Ambry.Testing.Simulation;

namespace Ambry.Simulator.Store;

/// <summary>Signed S3 requests to one world. A content is a number, from which all its bytes follow.</summary>
internal sealed class StoreS3(SimWorld world) : IDisposable
{
    /// <summary>What a read returns if the store says that it cannot get the bytes.</summary>
    public const int Unreadable = -1;

    private readonly HttpClient _http = new(new GatewayHandler(world)) { Timeout = Timeout.InfiniteTimeSpan };

    private S3Client Client => field ??= new(
        _http, new Uri("http://127.0.0.1:9000"), new S3Keys(StoreShape.AccessKey, StoreShape.SecretKey), world.Time);

    /// <summary>Most are small, some are coded, and some have several chunks.</summary>
    public static byte[] BytesOf(int content)
    {
        var random = new Random(content);
        int length = random.Next(10) switch
        {
            < 5 => random.Next(4, 2000),
            < 8 => random.Next(9000, 20_000),
            _ => random.Next(StoreShape.ChunkBytes + 1, 3 * StoreShape.ChunkBytes),
        };
        byte[] bytes = new byte[length];
        uint next = (uint)content;
        for (int at = 0; at + 4 <= length; at += 4, next = (next * 1664525) + 1013904223)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(at), next);
        }

        return bytes;
    }

    /// <summary>Whether a request may succeed later. It may have taken effect.</summary>
    public static bool IsOutage(Exception fault) => fault is HttpRequestException
        or S3ClientException { Status: >= HttpStatusCode.InternalServerError or HttpStatusCode.OK };

    public async Task CreateBucketAsync(string bucket, bool isVersioned)
    {
        await RepeatAsync(() => Client.SendAsync(new(HttpMethod.Put, bucket), default), $"creating {bucket}");
        var versioning = new ClientRequest(HttpMethod.Put, bucket)
        {
            Query = [("versioning", "")],
            Body = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"u8.ToArray(),
        };
        if (isVersioned)
        {
            await RepeatAsync(() => Client.SendAsync(versioning, default), "versioning");
        }
    }

    /// <summary>Each change returns the id of the version that it made; null without versioning.</summary>
    public Task<string?> PutAsync(string path, int content) =>
        ChangeAsync(new(HttpMethod.Put, path) { Body = BytesOf(content) });

    public Task<string?> CopyAsync(string from, string path) =>
        ChangeAsync(new ClientRequest(HttpMethod.Put, path).With("x-amz-copy-source", from));

    public Task<string?> RenameAsync(string from, string path) => ChangeAsync(
        new ClientRequest(HttpMethod.Put, path) { Query = [("renameObject", "")] }
            .With("x-amz-rename-source", from.Split('/')[1]));

    public Task<string?> DeleteAsync(string path, string? version) =>
        ChangeAsync(new(HttpMethod.Delete, path) { Query = [("versionId", version)] });

    public async Task<string?> UploadAsync(string path, int content)
    {
        XElement begun =
            await Client.ReadDocumentAsync(new(HttpMethod.Post, path) { Query = [("uploads", "")] }, default);
        (string, string?) upload = ("uploadId", begun.Text("UploadId"));
        using HttpResponseMessage part = await Client.OpenAsync(
            new(HttpMethod.Put, path) { Query = [upload, ("partNumber", "1")], Body = BytesOf(content) }, default);
        var parts = new XElement(
            "CompleteMultipartUpload",
            new XElement("Part", new XElement("PartNumber", 1), new XElement("ETag", part.Headers.GetValues("ETag"))));
        byte[] body = Encoding.UTF8.GetBytes($"{parts}");
        return await ChangeAsync(new(HttpMethod.Post, path) { Query = [upload], Body = body });
    }

    /// <summary>Returns 0 for a key that is absent.</summary>
    /// <exception cref="SimulationFault">The bytes are those of no content.</exception>
    public async Task<int> GetAsync(string path, string? version)
    {
        try
        {
            byte[] bytes =
                await Client.SendAsync(new(HttpMethod.Get, path) { Query = [("versionId", version)] }, default);
            int content = bytes.Length < 4 ? 0 : BinaryPrimitives.ReadInt32LittleEndian(bytes);
            StoreRun.Demand(bytes.AsSpan().SequenceEqual(BytesOf(content)), $"{path} returns wrong bytes.");
            return content;
        }
        catch (S3ClientException absent) when (absent.Code is "NoSuchKey" or "NoSuchVersion")
        {
            return 0;
        }
    }

    /// <summary>Lists every key's versions, oldest first. An object's content is <see cref="Unreadable"/>.</summary>
    public async Task<ILookup<string, Stored>> ListAsync(string bucket)
    {
        XElement page = await RepeatAsync(
            () => Client.ReadDocumentAsync(new(HttpMethod.Get, bucket) { Query = [("versions", "")] }, default),
            $"listing {bucket}");
        StoreRun.Demand(page.Text("IsTruncated") == "false", $"{bucket} has more versions than a page.");
        return page.Elements().Where(entry => entry.Name.LocalName is "Version" or "DeleteMarker").Reverse().ToLookup(
            entry => $"{bucket}/{entry.Text("Key")}",
            entry => new Stored(
                entry.Name.LocalName == "Version" ? Unreadable : 0,
                entry.Text("VersionId") is not "null" and var id ? id : null));
    }

    public async Task AbortUploadsAsync(string bucket)
    {
        XElement page = await RepeatAsync(
            () => Client.ReadDocumentAsync(new(HttpMethod.Get, bucket) { Query = [("uploads", "")] }, default),
            "uploads");
        foreach (XElement upload in page.Children("Upload"))
        {
            string path = $"{bucket}/{upload.Text("Key")}";
            await ChangeAsync(new(HttpMethod.Delete, path) { Query = [("uploadId", upload.Text("UploadId"))] });
        }
    }

    /// <exception cref="SimulationFault">The store does not serve the request within two minutes.</exception>
    public async Task<T> RepeatAsync<T>(Func<Task<T>> request, string purpose)
    {
        TimeSpan began = world.Time.Elapsed;
        while (true)
        {
            try
            {
                return await request();
            }
            catch (Exception fault) when (IsOutage(fault))
            {
                StoreRun.Demand(world.Time.Elapsed - began < TimeSpan.FromMinutes(2), $"{purpose}: {fault.Message}");
                await world.WaitAsync(0.5);
            }
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<string?> ChangeAsync(ClientRequest request)
    {
        using HttpResponseMessage response = await Client.OpenAsync(request, default);
        if (await response.Content.ReadAsByteArrayAsync() is [_, ..] body)
        {
            // It throws if a copy or a completion has failed after its status was sent.
            ResponseReader.ToDocument(body);
        }

        return response.Headers.TryGetValues("x-amz-version-id", out var ids) ? ids.Single() : null;
    }
}
