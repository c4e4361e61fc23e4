using System.Text;
using Ambry.Gateway;
using Ambry.Metadata;
using Ambry.S3.Locks;
using Ambry.S3.Requests;
using Ambry.Testing.Metadata;
using Ambry.Tests.Access;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Presigned;

/// <summary>Every header that an operation reads gives the same result in the query of a presigned URL.</summary>
public sealed class QueryHeaderTests : IAsyncLifetime
{
    /// <summary>Version 2 does not sign these, and they do more than restrict a request.</summary>
    private static readonly string[] IgnoredByVersion2 =
        ["Cache-Control", "Content-Disposition", "Content-Encoding", "Content-Language", "Range"];

    /// <summary>The ETag of encrypted content is random.</summary>
    private static readonly string[] Varying =
    [
        "Date", "Content-Length", "Connection", "ETag", "Location", "x-amz-request-id", "x-amz-id-2",
        "x-amz-version-id", "x-amz-copy-source-version-id", "x-amz-bucket-arn",
    ];

    private readonly InMemoryMetadataStore _shards = InMemoryMetadataStore.Create(new MetadataOptions());
    private GatewayWorld _world = null!;
    private int _keys;

    private enum Place
    {
        Nowhere,
        Header,
        Query,

        /// <summary>Also named in X-Amz-SignedHeaders, as the AWS SDK for JavaScript 2 does.</summary>
        ListedQuery,
        OldQuery,
    }

    public async Task InitializeAsync()
    {
        _world = await GatewayWorld.StartAsync(
            new GatewayOptions { AllowsCustomerKeysWithoutTls = true }, shards: _shards);
        await _world.SendAsync("PUT", "/bucket", headers: [("x-amz-bucket-object-lock-enabled", "true")]);
        await _world.PutAsync("/bucket/source", "source");

        // A user, because an account cannot lock itself out by a policy.
        var root = _world.Callers["root"] = _world.Callers[GatewayWorld.AccessKey];
        _world.Callers[GatewayWorld.AccessKey] = PolicyTexts.User(root, "ann", [PolicyTexts.Allow("*", "*")]);
    }

    public async Task DisposeAsync()
    {
        await _world.DisposeAsync();
        await _shards.DisposeAsync();
    }

    [Fact]
    public async Task A_parameter_has_the_effect_of_its_header()
    {
        var wrong = new List<string>();
        foreach (var row in HeaderTable.Rows)
        {
            var (without, with) = (await RunAsync(row, Place.Nowhere), await RunAsync(row, Place.Header));
            if (with == without)
            {
                wrong.Add($"{row.Request.Method} {row.Name} has no effect as a header: {with}");
            }

            foreach (var place in (Place[])[Place.Query, Place.ListedQuery, Place.OldQuery])
            {
                // In version 2, Expires is the end of the URL's life.
                var due = place == Place.OldQuery && IgnoredByVersion2.Contains(row.Name) ? without : with;
                if ((place, row.Name) != (Place.OldQuery, "Expires") && await RunAsync(row, place) is var got
                    && got != due)
                {
                    wrong.Add($"{row.Request.Method} {row.Name} in {place}: {got}, not {due}");
                }
            }
        }

        wrong.ShouldBeEmpty();
    }

    private static string Show(Answer answer) => answer.Status >= 400
        ? $"{answer.Status} {answer.Code} {answer.Value("ArgumentName")}{answer.Value("Condition")}"
        : $"{answer.Status} " + string.Join(' ', answer.Headers.Where(h => !Varying.Contains(h.Name)).Order());

    /// <summary>Returns the answer to the request, and what a read of the object shows afterwards.</summary>
    private async Task<string> RunAsync(HeaderRow row, Place place)
    {
        var key = $"key-{++_keys}";
        var fill = await PrepareAsync(row.Request, key);
        var request = Sign(row, place, fill);
        var body = row.Request.Body is { } text ? Encoding.UTF8.GetBytes(fill(text)) : null;
        var answer = await _world.SendAsync(request, body);
        if (request.Method == "GET" || answer.Status >= 400)
        {
            return Show(answer);
        }

        var read = await _world.GetAsync($"/bucket/{key}");
        return $"{Show(answer)}, then {Show(read)} {(read.Status == 200 ? read.Text : "")}";
    }

    private S3Request Sign(HeaderRow row, Place place, Func<string, string> fill)
    {
        var (method, path) = (row.Request.Method, fill(row.Request.Path));
        (string, string)[] query = [.. row.Request.Query.Select(p => (p.Name, fill(p.Value)))];
        (string, string)[] headers = [.. row.Request.Headers.Select(h => (h.Name, fill(h.Value)))];
        var header = (row.Name, fill(row.Value));
        return place switch
        {
            Place.Nowhere => _world.Presign(method, path, query, headers),
            Place.Header => _world.Presign(method, path, query, [.. headers, header]),
            Place.Query => _world.Presign(method, path, [.. query, header], headers),
            Place.ListedQuery =>
                _world.Presign(method, path, [.. query, header], [.. headers, header]).WithHeaders(headers),
            _ => _world.PresignOld(method, path, [.. query, header], headers),
        };
    }

    /// <summary>Writes the object, and returns a function that fills in the row's placeholders.</summary>
    private async Task<Func<string, string>> PrepareAsync(HeaderRequest request, string key)
    {
        var path = $"/bucket/{key}";
        (string, string)[] retention = request.Query is [("versionId", _)]
            ? [(LockValues.ModeHeader, "GOVERNANCE"), (LockValues.UntilHeader, "2027-01-01T00:00:00Z")]
            : [];
        var version = (await _world.PutAsync(path, "old", retention))["x-amz-version-id"];
        if (request.Query is [("policy", _)])
        {
            await _world.CreateBucketAsync(key);
        }

        string? upload = null, part = null;
        if (request.Query is [.., ("uploadId", _)])
        {
            upload = (await _world.SendAsync("POST", path, [("uploads", "")])).Value("UploadId")!;
            var sent = await _world.SendAsync("PUT", path, [("partNumber", "1"), ("uploadId", upload)], body: [1]);
            part = sent["ETag"];
        }

        return text => text.Replace("{key}", key).Replace("{version}", version).Replace("{upload}", upload)
            .Replace("{part}", part);
    }
}
