using System.Net;

namespace Ambry.Bench.S3;

/// <summary>Sends each of many requests once, for setup or when the exact count matters.</summary>
internal static class Filling
{
    private const int Connections = 64;

    /// <summary>The interval of progress lines in long fills.</summary>
    private const int RequestsALine = 100_000;

    /// <summary>Puts each path once.</summary>
    public static Task PutAsync(
        S3Target target,
        IEnumerable<string> paths,
        byte[] content,
        CancellationToken token,
        int connections = Connections) => SendAsync(target, HttpMethod.Put, paths, content, connections, token);

    /// <summary>Deletes each path once.</summary>
    public static Task DeleteAsync(S3Target target, IEnumerable<string> paths, CancellationToken token) =>
        SendAsync(target, HttpMethod.Delete, paths, null, Connections, token);

    private static async Task SendAsync(
        S3Target target,
        HttpMethod method,
        IEnumerable<string> paths,
        byte[]? content,
        int connections,
        CancellationToken token)
    {
        var signer = target.ToSigner();
        using var handler = target.CreateHandler();
        handler.MaxConnectionsPerServer = connections;
        using var http = new HttpMessageInvoker(handler);
        var options = new ParallelOptions { MaxDegreeOfParallelism = connections, CancellationToken = token };
        int done = 0;
        await Parallel.ForEachAsync(paths, options, async (path, stop) =>
        {
            using var request = new HttpRequestMessage(method, new Uri(target.Endpoint, path))
            {
                Content = content is null ? null : new ByteArrayContent(content),
            };
            signer.Sign(request, path, "", TimeProvider.System.GetUtcNow());
            using var answer = await http.SendAsync(request, stop);
            if (answer.StatusCode is not (HttpStatusCode.OK or HttpStatusCode.NoContent))
            {
                throw new InvalidOperationException(
                    $"{method} {path}: {(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync(stop)}");
            }

            int count = Interlocked.Increment(ref done);
            if (count % RequestsALine == 0)
            {
                Console.Error.WriteLine($"  {method}: {count:N0} done");
            }
        });
    }
}
