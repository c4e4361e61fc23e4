namespace Ambry.Bench.Cluster;

/// <summary>Single requests made before and after a measurement.</summary>
internal static class Buckets
{
    public static Task CreateAsync(S3Target target, string bucket, CancellationToken token) =>
        SendAsync(target, HttpMethod.Put, $"/{bucket}", null, token);

    public static Task PutAsync(S3Target target, string path, HttpContent content, CancellationToken token) =>
        SendAsync(target, HttpMethod.Put, path, content, token);

    /// <summary>Makes SSE-S3 the bucket's default.</summary>
    public static Task EncryptAsync(S3Target target, string bucket, CancellationToken token) => PutAsync(
        target,
        $"/{bucket}?encryption=",
        new StringContent(
            "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256"
            + "</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>"),
        token);

    /// <param name="policy">Null deletes the bucket policy.</param>
    public static Task SetPolicyAsync(S3Target target, string bucket, string? policy, CancellationToken token) =>
        policy is null
            ? SendAsync(target, HttpMethod.Delete, $"/{bucket}?policy=", null, token)
            : SendAsync(target, HttpMethod.Put, $"/{bucket}?policy=", new StringContent(policy), token);

    private static async Task SendAsync(
        S3Target target, HttpMethod method, string path, HttpContent? content, CancellationToken token)
    {
        using var handler = target.CreateHandler();
        using var http = new HttpMessageInvoker(handler);
        using var request = new HttpRequestMessage(method, new Uri(target.Endpoint, path)) { Content = content };
        target.ToSigner().Sign(
            request, path.Split('?')[0], request.RequestUri!.Query.TrimStart('?'), TimeProvider.System.GetUtcNow());
        using var answer = await http.SendAsync(request, token);
        if (!answer.IsSuccessStatusCode)
        {
            throw new InvalidOperationException(
                $"{method} {path}: {(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync(token)}");
        }
    }
}
