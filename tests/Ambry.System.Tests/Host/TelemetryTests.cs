using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Amazon.S3.Model;
using Ambry.Configuration;
using Ambry.Host;
using Ambry.Host.Telemetry;
using Ambry.Integration.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.SystemTests.Host;

public sealed class TelemetryTests
{
    private const string Endpoint = "OTEL_EXPORTER_OTLP_ENDPOINT";
    private const string TraceId = "0af7651916cd43dd8448eb211c80319c";

    /// <summary>The bodies by path. Protobuf keeps strings and ids verbatim, so Latin-1 shows them.</summary>
    private readonly ConcurrentDictionary<string, string> _received = [];

    /// <summary>The authorization and the content encoding by path.</summary>
    private readonly ConcurrentDictionary<string, string> _headers = [];

    [Fact]
    public async Task A_collector_receives_spans_and_metrics_without_keys_or_credentials()
    {
        await using var collector = await StartCollectorAsync(HttpProtocols.Http1, StatusCodes.Status200OK);
        await using var ambry = new AmbryProcess();
        ambry.Variables[Endpoint] = collector.Urls.First();
        ambry.Variables["OTEL_SERVICE_NAME"] = "named-by-variable";
        await ambry.StartAsync("--segment-size", "8MiB");

        string url = await GetMissingObjectAsync(ambry);
        (await ambry.TerminateAsync()).ShouldBe(0);

        string traces = _received["/v1/traces"];
        string traceId = Encoding.Latin1.GetString(Convert.FromHexString(TraceId));
        string[] shown = ["S3.CreateBucket", "S3.GetObject", "NoSuchKey", "traced", "named-by-variable", traceId];
        string signature = System.Web.HttpUtility.ParseQueryString(new Uri(url).Query)["X-Amz-Signature"]!;
        string[] hidden = ["private-key", signature, AmbryProcess.AccessKey, AmbryProcess.SecretKey, "AWS4"];
        shown.ShouldAllBe(text => traces.Contains(text));
        hidden.ShouldAllBe(text => !string.Concat(_received.Values).Contains(text));
        _received["/v1/metrics"].ShouldContain("ambry.gateway.request.duration");
        _received["/v1/metrics"].ShouldContain(Encoding.Latin1.GetString(BitConverter.GetBytes(0.0025)));
    }

    [Fact]
    public async Task The_variables_of_one_signal_override_the_common_ones()
    {
        await using var collector = await StartCollectorAsync(HttpProtocols.Http1, StatusCodes.Status200OK);
        await using var ambry = new AmbryProcess();
        ambry.Variables[Endpoint] = $"{collector.Urls.First()}/common";
        ambry.Variables["OTEL_EXPORTER_OTLP_HEADERS"] = "Authorization=Bearer%20common";
        ambry.Variables["OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"] = $"{collector.Urls.First()}/My-Traces";
        ambry.Variables["OTEL_EXPORTER_OTLP_TRACES_HEADERS"] = "Authorization=Bearer%20Traces";
        ambry.Variables["OTEL_EXPORTER_OTLP_METRICS_COMPRESSION"] = "gzip";
        ambry.Variables["OTEL_EXPORTER_OTLP_METRICS_TIMEOUT"] = "60000";
        await ambry.StartAsync("--segment-size", "8MiB");

        await GetMissingObjectAsync(ambry);
        (await ambry.TerminateAsync()).ShouldBe(0);

        _headers.Select(pair => $"{pair.Key} {pair.Value}")
            .ShouldBe(["/My-Traces Bearer Traces;", "/common/v1/metrics Bearer common;gzip"], ignoreOrder: true);
    }

    [Fact]
    public async Task A_grpc_collector_that_fails_costs_a_warning_and_no_request()
    {
        await using var collector = await StartCollectorAsync(HttpProtocols.Http2, StatusCodes.Status403Forbidden);
        await using var ambry = new AmbryProcess();
        ambry.Variables[Endpoint] = collector.Urls.First();
        ambry.Variables["OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"] = collector.Urls.First();
        ambry.Variables["OTEL_EXPORTER_OTLP_PROTOCOL"] = "grpc";
        ambry.Variables["OTEL_BSP_SCHEDULE_DELAY"] = "10";
        await ambry.StartAsync("--segment-size", "8MiB");
        Task warned = ambry.Output.WaitForAsync("Telemetry was not exported", TimeSpan.FromSeconds(60));

        await GetMissingObjectAsync(ambry);

        await warned;
        _received["/opentelemetry.proto.collector.trace.v1.TraceService/Export"].ShouldContain("S3.CreateBucket");
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("OTEL_SERVICE_NAME=s3", null)]
    [InlineData($"{Endpoint}=http://collector:4318", "Http")]
    [InlineData($"{Endpoint}=http://collector:4317", "Grpc")]
    [InlineData($"{Endpoint}=http://collector:4317 OTEL_EXPORTER_OTLP_TRACES_PROTOCOL=HTTP/protobuf", "Http")]
    [InlineData($"{Endpoint}=http://collector OTEL_EXPORTER_OTLP_PROTOCOL=http/json", null)]
    [InlineData($"{Endpoint}=collector:4317", null)]
    [InlineData($"{Endpoint}=http://collector OTEL_SDK_DISABLED=TRUE", null)]
    [InlineData($"{Endpoint}=http://collector OTEL_TRACES_EXPORTER=none", null)]
    [InlineData($"{Endpoint}=http://collector OTEL_TRACES_EXPORTER=zipkin", null)]
    [InlineData("OTEL_EXPORTER_OTLP_METRICS_ENDPOINT=http://collector/v1/metrics", null)]
    public void The_variables_decide_whether_and_how_traces_are_sent(string assignments, string? transport)
    {
        var variables = assignments.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(assignment => assignment.Split('='))
            .ToDictionary(pair => pair[0], pair => pair[1]);

        (TelemetrySettings.Find("TRACES", variables.GetValueOrDefault, NullLogger.Instance)?.ToString())
            .ShouldBe(transport);
    }

    /// <summary>Returns the presigned URL that was used.</summary>
    private static async Task<string> GetMissingObjectAsync(AmbryProcess ambry)
    {
        using var s3 = AmbryFixture.Connect(ambry);
        await s3.PutBucketAsync("traced");
        string url = await s3.GetPreSignedURLAsync(new GetPreSignedUrlRequest
        {
            BucketName = "traced",
            Key = "private-key",
            Protocol = Amazon.S3.Protocol.HTTP,
            Expires = DateTime.UtcNow.AddHours(1),
        });
        using var http = new HttpClient();
        http.DefaultRequestHeaders.Add("traceparent", $"00-{TraceId}-b7ad6b7169203331-01");
        (await http.GetAsync(url)).StatusCode.ShouldBe(HttpStatusCode.NotFound);
        return url;
    }

    private async Task<WebApplication> StartCollectorAsync(HttpProtocols protocols, int status)
    {
        WebApplication app = HttpServers.Create(
            new ListenAddress("127.0.0.1", 0),
            kestrel => kestrel.ConfigureEndpointDefaults(listen => listen.Protocols = protocols),
            LogLevel.None);
        app.Run(async context =>
        {
            string body = await new StreamReader(context.Request.Body, Encoding.Latin1, false).ReadToEndAsync();
            _received.AddOrUpdate(context.Request.Path.Value!, body, (_, earlier) => earlier + body);
            IHeaderDictionary headers = context.Request.Headers;
            _headers[context.Request.Path.Value!] = $"{headers.Authorization};{headers.ContentEncoding}";
            context.Response.StatusCode = status;
        });
        await app.StartAsync();
        return app;
    }
}
