using System.Text.Json;

namespace Ambry.Bench.S3;

/// <summary>A client for a process's admin listener.</summary>
internal sealed class NodeAdmin(Uri endpoint) : IDisposable
{
    // A compaction request responds only when the round ends; callers set their own timeout.
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        BaseAddress = endpoint,
        Timeout = Timeout.InfiniteTimeSpan,
    };

    public async Task<NodeCounters> ReadAsync(CancellationToken token) =>
        NodeCounters.Parse(await _http.GetStringAsync(new Uri("/metrics", UriKind.Relative), token));

    /// <summary>Compacts now and returns the log bytes freed; null while another round is running.</summary>
    public async Task<long?> TryCompactAsync(CancellationToken token)
    {
        using var answer = await _http.PostAsync(new Uri("/compact", UriKind.Relative), null, token);
        if (!answer.IsSuccessStatusCode)
        {
            return null;
        }

        using var round = JsonDocument.Parse(await answer.Content.ReadAsStringAsync(token));
        return round.RootElement.GetProperty("bytesFreed").GetInt64();
    }

    /// <summary>Starts a job, waits for its end and returns one of its counters.</summary>
    public async Task<long> RunJobAsync(string route, string counter, CancellationToken token)
    {
        using var started = await _http.PostAsync(new Uri(route, UriKind.Relative), null, token);
        var job = JsonElement.Parse(await started.EnsureSuccessStatusCode().Content.ReadAsStringAsync(token));
        var state = new Uri($"/jobs?id={job.GetProperty("id")}&wait=10s", UriKind.Relative);
        while (job.GetProperty("state").ValueEquals("running"))
        {
            job = JsonElement.Parse(await _http.GetStringAsync(state, token));
        }

        return job.GetProperty("counters").GetProperty(counter).GetInt64();
    }

    public void Dispose() => _http.Dispose();
}
