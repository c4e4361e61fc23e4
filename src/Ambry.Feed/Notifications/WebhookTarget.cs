using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Ambry.Feed.Delivery;
using Ambry.Feed.Targets;

namespace Ambry.Feed.Notifications;

/// <summary>Posts each event to a URL, signed as the Standard Webhooks specification describes. Thread safe.</summary>
internal sealed class WebhookTarget : IEventTarget
{
    public static readonly TargetType Type = new(
        "webhook",
        [
            new("endpoint", "The URL that gets a POST for each event.") { IsRequired = true },
            new("auth_token", "A bearer token, or with a blank the whole Authorization header.") { IsSecret = true },
            new("secret", "Signs each request. After `whsec_` it is Base64, and else a text.") { IsSecret = true },
            new("cert_authority", "A PEM file with the authorities to trust instead of the system's."),
            new("client_cert", "A PEM file with the certificate to present."),
            new("client_key", "A PEM file with its key."),
        ],
        settings => [new DnsEndPoint(EndpointOf(settings).IdnHost, EndpointOf(settings).Port)])
    {
        OpenAsync = (settings, _) => Task.FromResult<IEventTarget>(new WebhookTarget(settings, TimeProvider.System)),
    };

    private const string SecretPrefix = "whsec_";
    private const int ConnectionsMax = AttemptLimits.InFlightMax;
    private const int RedirectsMax = 5;

    private readonly HttpClient _http;
    private readonly Uri _endpoint;
    private readonly string? _authorization;
    private readonly byte[]? _secret;
    private readonly TimeProvider _time;

    public WebhookTarget(TargetSettings settings, TimeProvider time)
    {
        var url = EndpointOf(settings);
        (_endpoint, _secret, _time) =
            (new UriBuilder(url) { UserName = "", Password = "" }.Uri, SecretOf(settings), time);
        _authorization = settings["auth_token"] is { } token ? token.Contains(' ') ? token : $"Bearer {token}"
            : url.UserInfo is "" ? null
            : $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(url.UserInfo)))}";
        _http = new HttpClient(TargetAddresses.CreateHandler(_endpoint, settings, ConnectionsMax));
        _http.Timeout = Timeout.InfiniteTimeSpan;
    }

    public bool Reconnects => true;

    public async Task SendAsync(EventMessage message, CancellationToken token)
    {
        var (status, next) = await PostAsync(_endpoint, message, token);
        for (int redirects = 0; next is not null && IsInOrigin(next) && redirects < RedirectsMax; redirects++)
        {
            (status, next) = await PostAsync(next, message, token);
        }

        if (status is not (>= 200 and < 300))
        {
            // Other refusals, such as 401 and 404, mostly come from a wrong setting or a deployment.
            string reason = $"the webhook answered {status}"
                + (next is null || IsInOrigin(next) ? "" : ", a redirect to another origin");
            throw status is 400 or 413 or 422 ? new RejectedException(reason) : new IOException(reason);
        }
    }

    /// <summary>Another origin must get neither the event nor the token.</summary>
    private bool IsInOrigin(Uri url) =>
        (url.Scheme, url.IdnHost, url.Port) == (_endpoint.Scheme, _endpoint.IdnHost, _endpoint.Port);

    /// <summary>Also returns where to post instead. 302 and 303 may lead to a login page that answers 200.</summary>
    private async Task<(int Status, Uri? Next)> PostAsync(Uri url, EventMessage message, CancellationToken token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, url);
        request.Content =
            new ReadOnlyMemoryContent(message.Body) { Headers = { ContentType = new("application/json") } };
        string sentAt = $"{_time.GetUtcNow().ToUnixTimeSeconds()}";
        request.Headers.Add("webhook-id", message.Id);
        request.Headers.Add("webhook-timestamp", sentAt);
        request.Headers.Add("User-Agent", "Ambry.S3");
        if (_secret is not null)
        {
            byte[] signed = [.. Encoding.ASCII.GetBytes($"{message.Id}.{sentAt}."), .. message.Body.Span];
            request.Headers.Add(
                "webhook-signature", $"v1,{Convert.ToBase64String(HMACSHA256.HashData(_secret, signed))}");
        }

        if (_authorization is not null)
        {
            request.Headers.TryAddWithoutValidation("Authorization", _authorization);
        }

        using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, token);
        int status = (int)response.StatusCode;
        bool isMoved = status is 301 or 307 or 308 && response.Headers.Location is not null;
        return (status, isMoved && Uri.TryCreate(url, response.Headers.Location, out Uri? next) ? next : null);
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return ValueTask.CompletedTask;
    }

    private static Uri EndpointOf(TargetSettings settings)
    {
        SecretOf(settings);
        return settings["auth_token"].AsSpan().ContainsAnyExceptInRange(' ', '~')
            ? throw new FormatException("auth_token must be one line of ASCII")
            : settings.Url("endpoint", "https", "http");
    }

    private static byte[]? SecretOf(TargetSettings settings) => settings["secret"] switch
    {
        null => null,
        var text when !text.StartsWith(SecretPrefix, StringComparison.Ordinal) => Encoding.UTF8.GetBytes(text),
        var text when Base64.IsValid(text.AsSpan(SecretPrefix.Length), out int bytes) && bytes > 0 =>
            Convert.FromBase64String(text[SecretPrefix.Length..]),
        _ => throw new FormatException($"secret must be Base64 after {SecretPrefix}"),
    };
}
