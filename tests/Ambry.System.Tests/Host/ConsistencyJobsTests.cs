using System.Globalization;
using System.Net;
using System.Text.Json;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Host;

/// <summary>
/// The jobs that compare names with blobs, by their routes, in a store that is killed and then loses its mapping.
/// </summary>
[Trait("Form", "Long")]
public sealed class ConsistencyJobsTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private static readonly byte[] Small = TestContent.Bytes(1, 100);
    private static readonly byte[] Large = TestContent.Bytes(2, TestContent.Chunk + 1000);
    private static readonly byte[] Part = TestContent.Bytes(3, TestContent.SmallestPart);

    [Fact]
    public async Task Names_are_verified_nothing_held_is_an_orphan_and_a_lost_mapping_is_made_anew()
    {
        await using var ambry = new AmbryProcess();
        await ambry.StartAsync();
        var client = new SignedClient(ambry);
        await FillAsync(client);
        await KillAmidUploadAsync(ambry, client);
        await ambry.StartAsync();

        var verified = await RunAsync(ambry, "verify?content=true");
        verified.ShouldBe(("done", "every key has its blob"));
        (await CountAsync(ambry, "names")).ShouldBe(6);
        (await CountAsync(ambry, "faults")).ShouldBe(0);
        var orphans = await RunAsync(ambry, "orphans");
        orphans.State.ShouldBe("done");
        orphans.Line.ShouldMatch("^0 deleted, [0-9]+ are too recent to decide; run it again after 20.* UTC$");
        (await CountAsync(ambry, "examined")).ShouldBeGreaterThan(8, "the replicas were walked");
        (await CountAsync(ambry, "blobs, Young")).ShouldBe(await CountAsync(ambry, "examined"));
        (await RunAsync(ambry, "rebuild")).State.ShouldBe("failed", "it has buckets");
        (await SendAsync(ambry, "orphans?minAge=59m")).Status.ShouldBe(HttpStatusCode.NotFound);

        string[] own = ["first/small", "first/large", "first/parts", "first/replaced"];
        var before = await HeadsAsync(client, own);
        (await ambry.TerminateAsync()).ShouldBe(0);
        Directory.Delete(Path.Combine(ambry.DataFolder, "mapping"), recursive: true);
        await ambry.StartAsync("--accept-loss", "metadata");
        (await client.SendAsync("HEAD", "/first/small")).Status.ShouldBe(404);

        (await RunAsync(ambry, "rebuild?dryRun=true")).ShouldBe(("done", "a rehearsal"));
        (await client.SendAsync("HEAD", "/first/small")).Status.ShouldBe(404);
        (await RunAsync(ambry, "rebuild")).ShouldBe(("done", "the metadata store is made"));

        (await HeadsAsync(client, own)).ShouldBe(before);
        (await client.SendAsync("GET", "/first/large")).Body.ShouldBe(Large);
        (await client.SendAsync("GET", "/first/parts")).Body.ShouldBe([.. Part, .. Small]);
        (await client.SendAsync("GET", "/first/replaced")).Body.ShouldBe(Small);
        (await client.SendAsync("GET", "/first/moved")).Body.ShouldBe(Small, "a copy comes back as what it was of");
        (await client.SendAsync("HEAD", "/first/killed")).Status.ShouldBe(404);
        (await RunAsync(ambry, "verify?bucket=frist")).ShouldBe(("found", "there is no such bucket"));
        (await RunAsync(ambry, "verify?bucket=first")).ShouldBe(("done", "every key has its blob"));
        (await RunAsync(ambry, "orphans?delete=true&minAge=1h")).Line.ShouldStartWith("0 deleted, ");
        (await client.SendAsync("GET", "/first/parts")).Body.ShouldBe([.. Part, .. Small]);
    }

    [Fact]
    public async Task A_name_whose_blob_is_lost_is_found()
    {
        await using var ambry = new AmbryProcess();
        await ambry.StartAsync();
        var client = new SignedClient(ambry);
        (await client.SendAsync("PUT", "/first")).Status.ShouldBe(200);
        (await client.SendAsync("PUT", "/first/lost", body: Small)).Status.ShouldBe(200);
        (await ambry.TerminateAsync()).ShouldBe(0);
        Directory.Delete(Path.Combine(ambry.DataFolder, "disk0"), recursive: true);
        await ambry.StartAsync("--accept-loss", "content");

        (await RunAsync(ambry, "verify")).ShouldBe(("found", "keys have lost their blobs"));

        var job = await JobAsync(ambry, HttpMethod.Get, "/jobs");
        job.Body.GetProperty("findings")[0].GetString().ShouldNotBeNull().ShouldStartWith("first/lost: BlobMissing");
    }

    private static async Task FillAsync(SignedClient client)
    {
        (await client.SendAsync("PUT", "/first")).Status.ShouldBe(200);
        (string, string)[] described = [("x-amz-meta-colour", "blue"), ("Content-Type", "text/x-odd")];
        (await client.SendAsync("PUT", "/first/small", headers: described, body: Small)).Status.ShouldBe(200);
        (await client.SendAsync("PUT", "/first/large", body: Large)).Status.ShouldBe(200);
        (await client.SendAsync("PUT", "/first/replaced", body: Large)).Status.ShouldBe(200);
        (await client.SendAsync("PUT", "/first/replaced", body: Small)).Status.ShouldBe(200);
        (await client.SendAsync("PUT", "/first/moved", body: Small)).Status.ShouldBe(200);
        (await CopyAsync(client, "first/moved", "/first/copy")).Status.ShouldBe(200);
        (await CopyAsync(client, "first/copy", "/first/again")).Status.ShouldBe(200);
        (await client.SendAsync("DELETE", "/first/moved")).Status.ShouldBe(204);
        var begun = await client.SendAsync("POST", "/first/parts", [("uploads", "")], described);
        string upload = begun.Element("UploadId");
        string list = "";
        foreach (var (number, bytes) in new[] { (1, Small), (1, Part), (2, Small) })
        {
            string text = number.ToString(CultureInfo.InvariantCulture);
            var put = await client.SendAsync(
                "PUT", "/first/parts", [("partNumber", text), ("uploadId", upload)], body: bytes);
            put.Status.ShouldBe(200);
            list = (number == 1 ? "" : list)
                + $"<Part><PartNumber>{text}</PartNumber><ETag>{put["ETag"]}</ETag></Part>";
        }

        byte[] document = TestContent.Text("<CompleteMultipartUpload xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">"
            + $"{list}</CompleteMultipartUpload>");
        (await client.SendAsync("POST", "/first/parts", [("uploadId", upload)], body: document)).Status.ShouldBe(200);
    }

    private static Task<RawResponse> CopyAsync(SignedClient client, string source, string target) =>
        client.SendAsync("PUT", target, headers: [("x-amz-copy-source", source)]);

    /// <summary>A chunk is stored, or just being, and its name never comes.</summary>
    private static async Task KillAmidUploadAsync(AmbryProcess ambry, SignedClient client)
    {
        await using var connection = await RawConnection.OpenAsync(ambry);
        var request = client.Sign("PUT", "/first/killed", payloadHash: "UNSIGNED-PAYLOAD");
        await connection.SendAsync(SignedClient.Head(request, 10L * Large.Length));
        await connection.SendAsync(Large);
        (await client.SendAsync("HEAD", "/first/killed")).Status.ShouldBe(404);
        await ambry.KillAsync();
    }

    /// <summary>All that a HEAD says, but for what is of the answer and not of the object.</summary>
    private static async Task<List<string>> HeadsAsync(SignedClient client, string[] names)
    {
        var lines = new List<string>();
        foreach (string name in names)
        {
            var head = await client.SendAsync("HEAD", "/" + name, headers: [("x-amz-checksum-mode", "ENABLED")]);
            head.Status.ShouldBe(200, name);
            lines.AddRange(head.Headers
                .Where(header => header.Key is not ("Date" or "x-amz-request-id" or "x-amz-id-2"))
                .Select(header => $"{name} {header.Key}: {header.Value}")
                .Order(StringComparer.Ordinal));
        }

        return lines;
    }

    private static async Task<(string State, string Line)> RunAsync(AmbryProcess ambry, string verb)
    {
        var begun = await SendAsync(ambry, verb);
        begun.Status.ShouldBe(HttpStatusCode.Accepted, verb);
        long began = TimeProvider.System.GetTimestamp();
        while (true)
        {
            var (status, job) = await JobAsync(ambry, HttpMethod.Get, "/jobs?wait=1s");
            status.ShouldBe(HttpStatusCode.OK, verb);
            job.GetProperty("id").GetString().ShouldBe(begun.Body.GetProperty("id").GetString());
            if (job.GetProperty("state").GetString() is { } state && state != "running")
            {
                return (state, job.GetProperty("line").GetString()!);
            }

            TimeProvider.System.GetElapsedTime(began).ShouldBeLessThan(Limit, verb);
        }
    }

    private static async Task<long> CountAsync(AmbryProcess ambry, string counter)
    {
        var (_, job) = await JobAsync(ambry, HttpMethod.Get, "/jobs");
        return job.GetProperty("counters").TryGetProperty(counter, out var count) ? count.GetInt64() : 0;
    }

    private static Task<(HttpStatusCode Status, JsonElement Body)> SendAsync(AmbryProcess ambry, string verb) =>
        JobAsync(ambry, HttpMethod.Post, "/mapping/" + verb);

    private static async Task<(HttpStatusCode Status, JsonElement Body)> JobAsync(
        AmbryProcess ambry, HttpMethod method, string path)
    {
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(method, ambry.AdminEndpoint + path);
        using var answer = await http.SendAsync(request);
        string text = await answer.Content.ReadAsStringAsync();
        return (answer.StatusCode, text.StartsWith('{') ? JsonDocument.Parse(text).RootElement.Clone() : default);
    }
}
