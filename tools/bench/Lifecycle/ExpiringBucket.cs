using System.Text.Json.Nodes;
using System.Xml.Linq;
using Ambry.Bench.Cluster;
using Ambry.Bench.Listings;

namespace Ambry.Bench.Lifecycle;

/// <summary>A bucket whose objects alternate between two sizes, and a rule that expires the larger ones.</summary>
internal sealed class ExpiringBucket(SingleNode node, CancellationToken token) : IDisposable
{
    private const string Route = $"/buckets/{BucketClient.Name}/lifecycle";
    private const int PollsMax = 1200;
    private const int BlockObjects = 100_000;

    private readonly BucketClient _s3 = new(node.Target);

    private readonly HttpClient _admin = new(new SocketsHttpHandler { UseProxy = false })
    {
        BaseAddress = node.Admin,
    };

    /// <summary>Continues an interrupted fill. It repeats a block that may have gaps.</summary>
    public async Task FillAsync(int objects)
    {
        await Buckets.CreateAsync(node.Target, BucketClient.Name, token);
        int from = 0;
        while (await ExistsAsync(from + BlockObjects + (BlockObjects / 10)))
        {
            from += BlockObjects;
        }

        var parallel = new ParallelOptions { MaxDegreeOfParallelism = 128, CancellationToken = token };
        await Parallel.ForAsync(from, objects, parallel, async (number, stop) =>
        {
            var content = new XElement("x", new string('x', number % 2 * 200));
            await _s3.SendAsync(HttpMethod.Put, $"{number:D9}", content, stop);
            if (number % BlockObjects == 0)
            {
                Console.Error.WriteLine($"{number} written");
            }
        });
    }

    public Task SetRuleAsync(bool isEnabled) => _s3.SendAsync(
        HttpMethod.Put,
        "?lifecycle=",
        XElement.Parse($"""
            <LifecycleConfiguration><Rule>
              <ID>half</ID><Status>{(isEnabled ? "Enabled" : "Disabled")}</Status>
              <Filter><ObjectSizeGreaterThan>100</ObjectSizeGreaterThan></Filter>
              <Expiration><Date>2020-01-01T00:00:00Z</Date></Expiration>
            </Rule></LifecycleConfiguration>
            """),
        token);

    /// <summary>Makes a dry run, and throws unless it counts as expected.</summary>
    public async Task RequireAsync(long due, long objects)
    {
        using var started = await _admin.PostAsync($"{Route}/dry-run?disabled=true", null, token);
        started.EnsureSuccessStatusCode();
        JsonNode job;
        do
        {
            job = await GetAsync("/jobs?wait=20s");
        }
        while ((string?)job["state"] == "running");

        if ((long?)job["counters"]!["due"] != due || (long?)job["counters"]!["scanned"] != objects)
        {
            throw new InvalidOperationException($"Expected {due} of {objects} objects to be due: {job}");
        }
    }

    public async Task<long> CountRemovedAsync() =>
        (await GetAsync(Route))["removed"]!.AsArray().Sum(row => (long)row!["count"]!);

    public async Task<long> WaitForMoreThanAsync(long count)
    {
        long seen = 0;
        for (int polls = 0; seen <= count; polls++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), token);
            if (await CountRemovedAsync() is var removed && removed != seen)
            {
                (seen, polls) = (removed, 0);
                await Console.Error.WriteLineAsync($"{seen} expired");
            }
            else if (polls == PollsMax)
            {
                throw new InvalidOperationException($"Expiration stands still at {seen}. Is the bucket too small?");
            }
        }

        return seen;
    }

    public void Dispose()
    {
        _s3.Dispose();
        _admin.Dispose();
    }

    private async Task<JsonNode> GetAsync(string path) => (await _admin.GetFromJsonAsync<JsonNode>(path, token))!;

    private async Task<bool> ExistsAsync(int number) =>
        (await _s3.SendAsync(HttpMethod.Get, $"?prefix={number:D9}", null, token))!
            .Elements(BucketClient.S3 + "Contents").Any();
}
