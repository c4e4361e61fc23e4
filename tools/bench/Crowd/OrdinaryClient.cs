using System.Collections.Concurrent;
using Ambry.Bench.Cluster;
using Ambry.Bench.MetadataStore;

namespace Ambry.Bench.Crowd;

/// <summary>
/// Sends everyday requests, one of each kind at a time. Its latencies show the effect of the slow clients on others.
/// </summary>
internal sealed class OrdinaryClient : IDisposable
{
    public const string Bucket = "crowd";

    private const int SmallBytes = 4 << 10;
    private const int MediumBytes = 1 << 20;
    private const int Objects = 100;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>A typical client timeout.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private readonly S3Target _target;
    private readonly Uri _health;
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Limit };
    private readonly ConcurrentDictionary<string, int> _failures = new();

    public OrdinaryClient(S3Target target, Uri admin)
    {
        _target = target;
        _health = new Uri(admin, "/health/ready");
    }

    /// <summary>Failure counts by request kind and reason.</summary>
    public IReadOnlyDictionary<string, int> Failures => _failures;

    public async Task PrepareAsync(CancellationToken token)
    {
        for (int i = 0; i < Objects; i++)
        {
            await SendAsync(HttpMethod.Put, $"/{Bucket}/small/{i:D3}", "", new byte[SmallBytes], token);
        }

        await SendAsync(HttpMethod.Put, $"/{Bucket}/medium", "", new byte[MediumBytes], token);
    }

    /// <summary>Sends requests for the given time and returns the latencies by request kind.</summary>
    public async Task<IReadOnlyDictionary<string, Waits>> RunAsync(TimeSpan length, CancellationToken token)
    {
        byte[] small = new byte[SmallBytes];
        byte[] medium = new byte[MediumBytes];
        var kinds = new Dictionary<string, Func<int, Task>>
        {
            ["GET 4 KiB"] = i => SendAsync(HttpMethod.Get, $"/{Bucket}/small/{i % Objects:D3}", "", null, token),
            ["PUT 4 KiB"] = i => SendAsync(HttpMethod.Put, $"/{Bucket}/put/{i % Objects:D3}", "", small, token),
            ["GET 1 MiB"] = _ => SendAsync(HttpMethod.Get, $"/{Bucket}/medium", "", null, token),
            ["PUT 1 MiB"] = _ => SendAsync(HttpMethod.Put, $"/{Bucket}/medium-put", "", medium, token),
            ["LIST"] = _ => SendAsync(HttpMethod.Get, $"/{Bucket}", "list-type=2&prefix=small%2F", null, token),
            ["health"] = _ => _http.GetByteArrayAsync(_health, token),
        };
        var loops = kinds.Select(kind => RepeatAsync(kind.Key, kind.Value, length, token)).ToList();
        await Task.WhenAll(loops);
        return kinds.Keys.Zip(loops).ToDictionary(pair => pair.First, pair => pair.Second.Result);
    }

    /// <summary>Times an upload of the size that the aws CLI gives its parts. It shares the disks with the crowd.
    /// </summary>
    public async Task<TimeSpan> PutLargeAsync(CancellationToken token)
    {
        long begun = TimeProvider.System.GetTimestamp();
        using var content = new ByteArrayContent(new byte[8 << 20]);
        await Buckets.PutAsync(_target, $"/{Bucket}/large", content, token);
        return TimeProvider.System.GetElapsedTime(begun);
    }

    public void Dispose() => _http.Dispose();

    private async Task<Waits> RepeatAsync(string kind, Func<int, Task> run, TimeSpan length, CancellationToken token)
    {
        var waits = new Waits();
        long begun = TimeProvider.System.GetTimestamp();
        for (int i = 0; TimeProvider.System.GetElapsedTime(begun) < length; i++)
        {
            long asked = TimeProvider.System.GetTimestamp();
            try
            {
                await run(i);
            }
            catch (Exception fault) when (!token.IsCancellationRequested
                && fault is HttpRequestException or OperationCanceledException)
            {
                _failures.AddOrUpdate($"{kind}: {fault.Message}", 1, (_, count) => count + 1);
            }

            waits.Add(TimeProvider.System.GetElapsedTime(asked));
            await Task.Delay(Pause, token);
        }

        return waits;
    }

    private async Task SendAsync(HttpMethod method, string path, string query, byte[]? body, CancellationToken token)
    {
        string all = query.Length == 0 ? path : $"{path}?{query}";
        using var request = new HttpRequestMessage(method, new Uri(_target.Endpoint, all))
        {
            Content = body is null ? null : new ByteArrayContent(body),
        };
        _target.ToSigner().Sign(request, path, query, TimeProvider.System.GetUtcNow());
        using var answer = await _http.SendAsync(request, token);
        answer.EnsureSuccessStatusCode();
    }
}
