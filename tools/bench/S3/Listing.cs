using System.Xml.Linq;

namespace Ambry.Bench.S3;

/// <summary>Lists the keys of a bucket.</summary>
internal static class Listing
{
    /// <summary>The request for the 1,000 keys after an object.</summary>
    public static Ask PageAfter(string path)
    {
        string after = path[(S3Context.Bucket.Length + 2)..].Replace("/", "%2F", StringComparison.Ordinal);
        return new Ask("GET", $"/{S3Context.Bucket}", $"list-type=2&max-keys=1000&start-after={after}");
    }

    public static async Task<int> CountAsync(S3Target target, string bucket, CancellationToken token)
    {
        using var handler = new SocketsHttpHandler { UseProxy = false };
        using var http = new HttpMessageInvoker(handler);
        var signer = target.ToSigner();
        string path = $"/{bucket}";
        string query = "list-type=2";
        int count = 0;
        while (true)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(target.Endpoint, $"{path}?{query}"));
            signer.Sign(request, path, query, TimeProvider.System.GetUtcNow());
            using var answer = await http.SendAsync(request, token);
            string text = await answer.Content.ReadAsStringAsync(token);
            if (!answer.IsSuccessStatusCode)
            {
                throw new InvalidOperationException($"A listing answered {(int)answer.StatusCode}: {text}");
            }

            var page = XElement.Parse(text);
            XNamespace names = page.Name.Namespace;
            count += page.Elements(names + "Contents").Count();
            if (page.Element(names + "NextContinuationToken") is not { } next)
            {
                return count;
            }

            query = $"continuation-token={Uri.EscapeDataString(next.Value)}&list-type=2";
        }
    }
}
