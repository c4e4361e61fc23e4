using System.Text;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Ambry.Integration.Tests.Support;
using Ambry.Tests.S3.Auth;
using static Ambry.SystemTests.Formats.ManifestFields;

namespace Ambry.SystemTests.Formats;

/// <summary>
/// Reads everything that an S3 endpoint stores, in the shape of a sample's manifest. It completes the open uploads,
/// because the content of a part cannot be read before.
/// </summary>
internal sealed class ManifestReader(
    HttpClient http, string host, string accessKey = AmbryProcess.AccessKey, string secret = AmbryProcess.SecretKey)
{
    private static readonly string[] Attributes = ["ETag", "Checksum", "ObjectParts", "StorageClass", "ObjectSize"];

    private static readonly (string Parameter, string Element)[] PageMarkers =
    [
        ("key-marker", "NextKeyMarker"), ("version-id-marker", "NextVersionIdMarker"),
        ("upload-id-marker", "NextUploadIdMarker"), ("continuation-token", "NextContinuationToken"),
    ];

    public async Task<JsonObject> ReadAsync(IEnumerable<(string AccessKey, string Secret)> otherKeys)
    {
        JsonObject root = await ReadOwnerAsync(), keys = [], buckets = [];
        foreach (var key in otherKeys)
        {
            var owner = await new ManifestReader(http, host, key.AccessKey, key.Secret).ReadOwnerAsync();
            owner["secret"] = key.Secret;
            keys[key.AccessKey] = owner;
        }

        var owned = keys.Select(key => key.Value!).Append(root).SelectMany(owner => owner["buckets"]!.AsArray());
        foreach (string name in owned.Select(bucket => (string)bucket![0]!).Distinct())
        {
            buckets[name] = await ReadBucketAsync("/" + name);
        }

        return new JsonObject { ["root"] = root, ["keys"] = keys, ["buckets"] = buckets };
    }

    public async Task<JsonObject> ReadHandlesAsync(string listener, IEnumerable<string> paths)
    {
        JsonObject blobs = [];
        foreach (string path in paths)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{listener}{path}");
            var response = await ExchangeAsync(request);
            blobs[path] = new JsonObject
            {
                ["status"] = response.Status,
                ["sha256"] = RequestSigner.Sha256Hex(response.Body),
                ["headers"] = response.HeaderNames.Split(' ')
                    .Where(name => name is "content-type" or "content-length" or "content-encoding"
                        || (name.StartsWith("x-ambry-", StringComparison.Ordinal) && name != "x-ambry-request-id"))
                    .Select(name => new JsonArray(name, response[name])).ToJsonArray(),
            };
        }

        return blobs;
    }

    /// <summary>The account's own access keys as IAM lists them.</summary>
    public async Task<IEnumerable<string>> ListAccessKeysAsync()
    {
        var response = await SendAsync(
            "GET", "/", [("Action", "ListAccessKeys"), ("Version", "2010-05-08")], service: "iam");
        return response.Values("AccessKeyId").Zip(response.Values("Status"), (key, status) => $"{key} {status}");
    }

    private static async Task<JsonArray> ReadEachAsync(List<XElement> rows, Func<XElement, Task<JsonObject>> read)
    {
        var results = new JsonNode[rows.Count];
        await Parallel.ForAsync(0, rows.Count, async (i, _) => results[i] = await read(rows[i]));
        return results.ToJsonArray();
    }

    private async Task<JsonObject> ReadOwnerAsync()
    {
        var xml = (await SendAsync("GET", "/", [])).Xml;
        return new JsonObject
        {
            ["error"] = xml.Text("Code"),
            ["owner"] = xml.Pick("Owner")["Owner"]?.DeepClone(),
            ["buckets"] = xml.Children("Buckets").Elements()
                .Select(row => new JsonArray(row.Text("Name"), Time(row.Text("CreationDate")))).ToJsonArray(),
        };
    }

    private async Task<JsonObject> ReadBucketAsync(string bucket) => new()
    {
        ["versioning"] = await ReadFieldsAsync(bucket, [("versioning", "")], ["Status", "MfaDelete"]),
        ["cors"] = await ReadFieldsAsync(bucket, [("cors", "")], ["CORSRule"]),
        ["tags"] = await ReadFieldsAsync(bucket, [("tagging", "")], ["TagSet"]),
        ["region"] = await ReadFieldsAsync(bucket, [("location", "")], ["LocationConstraint"]),
        ["ownership"] = await ReadFieldsAsync(bucket, [("ownershipControls", "")], ["OwnershipControls"]),
        ["acl"] = await ReadFieldsAsync(bucket, [("acl", "")], ["Owner", "AccessControlList"]),
        ["versions"] = await ReadEachAsync(
            await ListAsync(bucket, [("versions", ""), ("max-keys", "50")], "Version", "DeleteMarker"),
            row => ReadVersionAsync(bucket, row)),
        ["listing"] = (await ListAsync(bucket, [("list-type", "2"), ("max-keys", "50")], "Contents"))
            .Select(row => new JsonArray(
                Base64(row.Decoded("Key")),
                row.Text("Size"),
                row.Text("ETag"),
                Time(row.Text("LastModified")),
                row.Text("StorageClass")))
            .ToJsonArray(),
        ["folders"] = (await ListAsync(bucket, [("list-type", "2"), ("delimiter", "/")], "CommonPrefixes"))
            .Select(row => JsonValue.Create(Base64(row.Decoded("Prefix")))).ToJsonArray(),
        ["uploads"] = await ReadUploadsAsync(bucket),
    };

    private async Task<JsonObject> ReadVersionAsync(string bucket, XElement row)
    {
        string path = $"{bucket}/{row.Decoded("Key")}";
        var id = ("versionId", row.Text("VersionId")!);
        bool isMarker = row.Name.LocalName == "DeleteMarker";
        var version = isMarker
            ? new JsonObject { ["head"] = Error(await SendAsync("HEAD", path, [id])) }
            : await ReadContentAsync(path, [id]);
        version["key"] = Base64(row.Decoded("Key"));
        version["version"] = row.Text("VersionId");
        version["latest"] = row.Text("IsLatest");
        version["marker"] = isMarker;
        version["owner"] = row.Children("Owner").Elements().Select(item => JsonValue.Create(item.Value)).ToJsonArray();
        if (!isMarker)
        {
            version["tags"] = await ReadFieldsAsync(path, [("tagging", ""), id], ["TagSet"]);
            version["attributes"] = await ReadFieldsAsync(
                path, [("attributes", ""), id], Attributes, ("x-amz-object-attributes", string.Join(',', Attributes)));
        }

        return version;
    }

    private async Task<JsonObject> ReadContentAsync(string path, (string, string)[] query)
    {
        var response = await SendAsync("GET", path, query, [("x-amz-checksum-mode", "ENABLED")]);
        return response.Status != 200 ? Error(response) : new JsonObject
        {
            ["headers"] = ObjectHeaders(response),
            ["sha256"] = RequestSigner.Sha256Hex(response.Body),
        };
    }

    /// <summary>Takes one upload at a time, because several may have the same key.</summary>
    private async Task<JsonArray> ReadUploadsAsync(string bucket)
    {
        JsonArray uploads = [];
        foreach (var row in await ListAsync(bucket, [("uploads", ""), ("max-uploads", "2")], "Upload"))
        {
            string path = $"{bucket}/{row.Decoded("Key")}";
            (string, string)[] query = [("uploadId", row.Text("UploadId")!)];
            var parts = (await SendAsync("GET", path, query)).Xml.Children("Part").ToList();
            var upload = row.Pick(
                "UploadId", "Initiated", "StorageClass", "Owner", "Initiator", "ChecksumAlgorithm", "ChecksumType");
            upload["key"] = Base64(row.Decoded("Key"));
            upload["parts"] = parts
                .Select(part => part.Pick(["PartNumber", "Size", "ETag", "LastModified", .. Checksums])).ToJsonArray();
            upload["finished"] = parts.Count == 0 ? null : await CompleteAsync(path, query, parts);
            uploads.Add(upload);
        }

        return uploads;
    }

    private async Task<JsonObject> CompleteAsync(string path, (string, string)[] query, List<XElement> parts)
    {
        var document = new XElement(
            parts[0].Name.Namespace + "CompleteMultipartUpload",
            parts.Select(part => new XElement(part.Name, part.Children(["PartNumber", "ETag", .. Checksums]))));
        var response = await SendAsync("POST", path, query, body: Encoding.UTF8.GetBytes(document.ToString()));
        var result = response.Code.Length > 0 ? Error(response) : await ReadContentAsync(path, []);
        result["headers"]?.AsObject().Remove("LastModified");
        result["headers"]?.AsObject().Remove("VersionId");
        return result;
    }

    private async Task<JsonObject> ReadFieldsAsync(
        string path, (string, string)[] query, string[] names, params (string, string)[] headers)
    {
        var response = await SendAsync("GET", path, query, headers);
        if (response.Status != 200)
        {
            return Error(response);
        }

        // In some responses the root element is itself the field.
        var xml = response.Xml;
        return (names.Contains(xml.Name.LocalName) ? new XElement("Response", xml) : xml).Pick(names);
    }

    private async Task<List<XElement>> ListAsync(string bucket, (string, string)[] query, params string[] rowNames)
    {
        List<XElement> rows = [];
        IEnumerable<(string, string)> markers = [];
        while (true)
        {
            var response = await SendAsync("GET", bucket, [.. query, ("encoding-type", "url"), .. markers]);
            response.Status.ShouldBe(200, response.Text);
            var page = response.Xml;
            rows.AddRange(page.Children(rowNames));
            if (page.Text("IsTruncated") != "true")
            {
                return rows;
            }

            markers = PageMarkers.Where(marker => page.Text(marker.Element) is not null).Select(marker => (
                marker.Parameter,
                marker.Parameter == "key-marker" ? page.Decoded(marker.Element) : page.Text(marker.Element)!));
        }
    }

    private async Task<RawResponse> SendAsync(
        string method,
        string path,
        (string, string)[] query,
        (string, string)[]? headers = null,
        byte[]? body = null,
        string service = "s3")
    {
        var signer = new RequestSigner(accessKey, secret, AmbryProcess.Region, TimeProvider.System.GetUtcNow())
        {
            Host = host,
            Service = service,
        };
        var signed = signer.SignHeader(method, path, query, headers, RequestSigner.Sha256Hex(body ?? []));

        // Keys such as "a/../b" must reach the server unchanged.
        var verbatim = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true };
        var uri = new Uri($"http://{host}{signed.Target}", verbatim);
        using var request = new HttpRequestMessage(HttpMethod.Parse(method), uri);
        request.Content = body is null ? null : new ByteArrayContent(body);
        foreach (var field in signed.Headers.Fields)
        {
            request.Headers.TryAddWithoutValidation(field.Key, field.Value);
        }

        return await ExchangeAsync(request);
    }

    private async Task<RawResponse> ExchangeAsync(HttpRequestMessage request)
    {
        using var response = await http.SendAsync(request);
        var headers = response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated)
            .Select(header => KeyValuePair.Create(header.Key, header.Value.ToString()));
        return new RawResponse((int)response.StatusCode, [.. headers], await response.Content.ReadAsByteArrayAsync());
    }
}
