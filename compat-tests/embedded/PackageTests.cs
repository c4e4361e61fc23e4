using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Reflection;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.S3.Embedded;
using Xunit;
using Xunit.Abstractions;

namespace User;

/// <summary>Compiled by `run` against the packed package. The tests of one class run one at a time.</summary>
public sealed class PackageTests(ITestOutputHelper output)
{
    private const int Servers = 50;

    [Fact]
    public async Task Fifty_servers_start_and_stop_and_leave_nothing()
    {
        var console = new StringWriter();
        Console.SetOut(console);
        Console.SetError(console);
        var starts = new List<double>();
        (int Threads, long HeapMiB) afterFirst = default;
        for (int i = 0; i < Servers; i++)
        {
            long begun = Stopwatch.GetTimestamp();
            var server = await AmbryServer.StartAsync(new AmbryServerOptions { Buckets = { "media" } });
            starts.Add(Stopwatch.GetElapsedTime(begun).TotalMilliseconds);
            await UseAsync(server);
            await server.DisposeAsync();

            Assert.False(Directory.Exists(server.DataFolder));
            Assert.DoesNotContain(
                new IPEndPoint(IPAddress.Loopback, server.Endpoint.Port),
                IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners());
            afterFirst = i == 0 ? Measure() : afterFirst;
        }

        var afterLast = Measure();
        output.WriteLine($"first start {starts[0]:F0} ms, median {starts.Order().ElementAt(Servers / 2):F0} ms");
        output.WriteLine($"threads and MiB of heap: {afterFirst} after the first, {afterLast} after the last");

        // The pools of the runtime may grow a little; a leak costs a thread or megabytes for each server.
        Assert.InRange(afterLast.Threads, 0, afterFirst.Threads + (Servers / 2));
        Assert.InRange(afterLast.HeapMiB, 0, afterFirst.HeapMiB + (Servers / 2));
        Assert.Empty(console.ToString());
    }

    [Fact]
    public async Task Twenty_servers_run_at_once() => await Task.WhenAll(Enumerable.Range(0, 20).Select(async _ =>
    {
        await using var server = await AmbryServer.StartAsync(new AmbryServerOptions { Buckets = { "media" } });
        await UseAsync(server);
    }));

    [Fact]
    public async Task The_culture_of_the_process_does_not_reach_the_responses()
    {
        var odd = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        odd.DateTimeFormat.TimeSeparator = "~";
        odd.NumberFormat.NegativeSign = "~";
        CultureInfo.DefaultThreadCurrentCulture = odd;
        try
        {
            await using var server = await AmbryServer.StartAsync(new AmbryServerOptions { Buckets = { "media" } });
            await UseAsync(server);
        }
        finally
        {
            CultureInfo.DefaultThreadCurrentCulture = null;
        }
    }

    /// <summary>Dependency injection libraries do this to every assembly of a program.</summary>
    [Fact]
    public void All_types_load_without_the_packages_of_the_executable()
    {
        string[] files = [.. Directory.GetFiles(AppContext.BaseDirectory, "Ambry.*.dll"), "ambry.dll"];

        Assert.All(files, file => Assert.NotEmpty(Assembly.Load(Path.GetFileNameWithoutExtension(file)).GetTypes()));
    }

    private static (int Threads, long HeapMiB) Measure() =>
        (Process.GetCurrentProcess().Threads.Count, GC.GetTotalMemory(forceFullCollection: true) >> 20);

    private static async Task UseAsync(AmbryServer server)
    {
        using var s3 = new AmazonS3Client(server.AccessKey, server.SecretKey, new AmazonS3Config
        {
            ServiceURL = server.ServiceUrl,
            AuthenticationRegion = server.Region,
            ForcePathStyle = server.ForcePathStyle,
        });
        await s3.PutObjectAsync(new PutObjectRequest { BucketName = "media", Key = "key", ContentBody = "hello" });
        using var read = await s3.GetObjectAsync("media", "key");
        var listed = Assert.Single((await s3.ListObjectsV2Async(new() { BucketName = "media" })).S3Objects);

        Assert.Equal("hello", await new StreamReader(read.ResponseStream).ReadToEndAsync());
        Assert.Equal(read.LastModified.Value, listed.LastModified.Value, TimeSpan.FromSeconds(1));
    }
}
