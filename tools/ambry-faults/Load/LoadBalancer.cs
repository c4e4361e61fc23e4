namespace Ambry.Faults.Load;

/// <summary>
/// Sends each request through the group with the fewest open requests, and avoids a group after a failure. So one
/// history spans all machines, and continues while one of them hangs. Thread safe.
/// </summary>
internal sealed class LoadBalancer(ClientGroups clients, TimeProvider time)
{
    private static readonly TimeSpan Avoidance = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private readonly int[] _open = new int[clients.Count];
    private readonly long?[] _failed = new long?[clients.Count];
    private int _last;

    /// <inheritdoc cref="S3Client.SendAsync"/>
    public async Task<S3Answer> SendAsync(
        HttpMethod method,
        string path,
        string query = "",
        ReadOnlyMemory<byte> body = default,
        params (string Name, string Value)[] headers)
    {
        int group = Choose();
        long start = time.GetTimestamp();
        S3Answer answer = await clients.Of(group).S3.SendAsync(method, path, query, body, headers);
        lock (_gate)
        {
            _open[group]--;
            _failed[group] = answer.IsOpen ? time.GetTimestamp() : null;
        }

        if (!answer.IsOpen)
        {
            clients.Of(group).Waits.Note(method != HttpMethod.Get, start);
        }

        return answer;
    }

    private int Choose()
    {
        lock (_gate)
        {
            _last = Enumerable.Range(_last + 1, _open.Length)
                .Select(next => next % _open.Length)
                .MinBy(next => (_failed[next] is { } then && time.GetElapsedTime(then) < Avoidance, _open[next]));
            _open[_last]++;
            return _last;
        }
    }
}
