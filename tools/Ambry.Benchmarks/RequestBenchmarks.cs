using Ambry.Host.Dev;
using Ambry.Host.Serving;
using Ambry.Log;
using Ambry.Node;
using Ambry.Node.Cluster;
using Ambry.Tests.S3.Auth;
using BenchmarkDotNet.Attributes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Benchmarks;

/// <summary>
/// Complete requests for a 4 KiB object, from head to response, over an on-disk store that syncs periodically. A bare
/// context of about 2 KB replaces the web server.
/// </summary>
public class RequestBenchmarks
{
    private const string Key = "/bench/photos/2026/01/image-0001.jpg";

    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-benchmarks-").FullName;
    private readonly MemoryStream _body = new(new byte[4096], writable: false);
    private readonly Dictionary<string, HttpRequestFeature> _requests = [];
    private ServerNode? _store;

    [GlobalSetup]
    public async Task OpenAsync()
    {
        var defaults = DevDefaults.For(_folder);
        var options = defaults with
        {
            S3 = defaults.S3! with { Gateway = defaults.S3.Gateway with { Region = RequestSamples.Region } },
            Durability = DurabilityMode.Interval,
            SegmentBytes = DevLayout.SegmentBytesMin,
            Storage = defaults.Storage with { ScrubBytesPerSecond = 0 },
        };
        _store = await ServerNode.OpenAsync(options, Machine.Real, NullLoggerFactory.Instance, meters: null, default);
        var keys = _store.Secrets.Root!;
        var now = TimeProvider.System.GetUtcNow();
        var signer = new RequestSigner(keys.AccessKey, keys.SecretKey, RequestSamples.Region, now)
        {
            Host = "127.0.0.1:9000",
        };
        _requests["make"] = Request(signer, "PUT", "/bench", 0);
        _requests["put"] = Request(signer, "PUT", Key, (int)_body.Length);
        _requests["get"] = Request(signer, "GET", Key, null);
        _requests["head"] = Request(signer, "HEAD", Key, null);
        await SendAsync("make");
        await SendAsync("put");
    }

    [GlobalCleanup]
    public async Task CloseAsync()
    {
        await _store!.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Benchmark]
    public ValueTask<int> Get() => SendAsync("get");

    [Benchmark]
    public ValueTask<int> Head() => SendAsync("head");

    [Benchmark]
    public ValueTask<int> Put() => SendAsync("put");

    private HttpRequestFeature Request(RequestSigner signer, string method, string path, int? length)
    {
        var signed = signer.SignHeader(method, path, payloadHash: "UNSIGNED-PAYLOAD");
        var request = new HttpRequestFeature
        {
            Method = method,
            RawTarget = signed.Target,
            Protocol = "HTTP/1.1",
            Body = length > 0 ? _body : Stream.Null,
        };
        request.Headers.Host = signed.Host;
        request.Headers.ContentLength = length;
        foreach (var field in signed.Headers.Fields)
        {
            request.Headers[field.Key] = field.Value;
        }

        return request;
    }

    private async ValueTask<int> SendAsync(string name)
    {
        _body.Position = 0;
        var features = new FeatureCollection();
        features.Set<IHttpRequestFeature>(_requests[name]);
        features.Set<IHttpResponseFeature>(new HttpResponseFeature());
        features.Set<IHttpResponseBodyFeature>(new StreamResponseBodyFeature(Stream.Null));
        var context = new DefaultHttpContext(features);
        await _store!.Gateway!.InvokeAsync(context);
        await context.Response.CompleteAsync();
        return context.Response.StatusCode == StatusCodes.Status200OK
            ? StatusCodes.Status200OK
            : throw new InvalidOperationException($"{name} answered {context.Response.StatusCode}.");
    }
}
