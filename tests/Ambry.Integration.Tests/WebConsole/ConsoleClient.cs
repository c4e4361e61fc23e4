using System.Net;
using System.Text.Json.Nodes;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.WebConsole;

/// <summary>Calls the console's API as its pages do.</summary>
internal sealed class ConsoleClient(TestServer server) : IDisposable
{
    private readonly HttpClient _http = new() { BaseAddress = new Uri($"{server.AdminEndpoint}/console/api/") };

    /// <summary>Null sends none.</summary>
    public string? Token { get; set; } = "none";

    public static async Task<ConsoleClient> SignInAsync(
        TestServer server, string accessKey = AmbryProcess.AccessKey, string secretKey = AmbryProcess.SecretKey)
    {
        var client = new ConsoleClient(server);
        client.Token = $"{(await client.ReadAsync("POST session", new { accessKey, secretKey }))["token"]}";
        return client;
    }

    /// <param name="line">Such as "GET buckets".</param>
    public async Task<HttpResponseMessage> SendAsync(string line, object? body = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(line.Split(' ')[0]), line.Split(' ')[1]);
        request.Content =
            body is string text ? new StringContent(text) : body is null ? null : JsonContent.Create(body);
        request.Headers.Add(Token is null ? "X-Other" : "X-Console-Token", Token);
        return await _http.SendAsync(request);
    }

    public async Task<int> StatusOfAsync(string line, object? body = null)
    {
        using HttpResponseMessage response = await SendAsync(line, body);
        return (int)response.StatusCode;
    }

    public async Task<JsonNode> ReadAsync(string line, object? body = null)
    {
        using HttpResponseMessage response = await SendAsync(line, body);
        string text = await response.Content.ReadAsStringAsync();
        response.StatusCode.ShouldBeOneOf([HttpStatusCode.OK, HttpStatusCode.Created], text);
        return JsonNode.Parse(text)!;
    }

    public void Dispose() => _http.Dispose();
}
