using System.Text.Json;

namespace Ambry.Bench.Feed;

/// <summary>A client for the feed's routes of a process's admin listener.</summary>
internal sealed class FeedAdmin(Uri endpoint) : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public async Task EnableAsync(CancellationToken token)
    {
        using var answer = await _http.PostAsync(new Uri(endpoint, "/feed/enable"), null, token);
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Returns the number of stored records, and the cursor of the head.</summary>
    public async Task<(long Records, string Cursor)> GetStatusAsync(CancellationToken token)
    {
        using var status = JsonDocument.Parse(await _http.GetStringAsync(new Uri(endpoint, "/feed"), token));
        var root = status.RootElement;
        return (root.GetProperty("records").GetInt64(), root.GetProperty("cursor").GetString()!);
    }

    public async Task<StreamReader> OpenAsync(string query, CancellationToken token) =>
        new(await _http.GetStreamAsync(new Uri(endpoint, $"/feed/records?{query}"), token), bufferSize: 64 << 10);

    public void Dispose() => _http.Dispose();
}
