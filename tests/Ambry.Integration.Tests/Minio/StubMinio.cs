using System.IO.Compression;
using System.Net;
using System.Text;
using System.Text.Json;

namespace Ambry.Integration.Tests.Minio;

/// <summary>The admin calls that an import makes.</summary>
internal sealed class StubMinio : HttpMessageHandler
{
    public Dictionary<string, Dictionary<string, JsonElement>> Tables { get; set; } = [];

    public long QuotaBytes { get; set; }

    /// <summary>The status of every admin call, with an error document.</summary>
    public HttpStatusCode? Refusal { get; set; }

    public bool IsLive { get; set; } = true;

    public bool IsObject { get; set; }

    public void Remove(params string[] names) =>
        Tables.Values.ToList().ForEach(table => Array.ForEach(names, name => table.Remove(name)));

    public void Put(string table, string name, string json)
    {
        Tables.TryAdd(table, []);
        Tables[table][name] = JsonElement.Parse(json);
    }

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        request.Method.ShouldBe(HttpMethod.Get);
        HttpResponseMessage response = request.RequestUri!.AbsolutePath switch
        {
            "/minio/health/live" => Answer(IsLive ? HttpStatusCode.OK : HttpStatusCode.Forbidden, ""),
            _ when Refusal is { } status => Answer(status, "<Error><Code>AccessDenied</Code></Error>"),
            "/minio/admin/v3/export-iam" => new HttpResponseMessage { Content = new ByteArrayContent(Export()) },
            "/minio/admin/v3/get-bucket-quota" => Answer(
                HttpStatusCode.OK, $$"""{"quota":{{QuotaBytes}},"size":0,"rate":0,"quotatype":"hard"}"""),
            _ => Answer(HttpStatusCode.NotFound, ""),
        };
        if (IsObject)
        {
            response.Headers.Add("ETag", "\"1\"");
        }

        return Task.FromResult(response);
    }

    private static HttpResponseMessage Answer(HttpStatusCode status, string body) =>
        new(status) { Content = new StringContent(body, Encoding.UTF8) };

    private byte[] Export()
    {
        using var bytes = new MemoryStream();
        using (var zip = new ZipArchive(bytes, ZipArchiveMode.Create, leaveOpen: true))
        {
            foreach ((string name, Dictionary<string, JsonElement> table) in Tables)
            {
                using Stream entry = zip.CreateEntry($"iam-assets/{name}.json").Open();
                JsonSerializer.Serialize(entry, table);
            }
        }

        return bytes.ToArray();
    }
}
