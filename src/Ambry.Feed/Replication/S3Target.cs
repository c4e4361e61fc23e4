using System.Net;
using Ambry.Feed.Targets;
using Ambry.Gateway.Events;
using Ambry.Gateway.Pipeline;
using Ambry.Network;
using Ambry.S3.Client;

namespace Ambry.Feed.Replication;

/// <summary>Sends single requests to the S3 endpoint of a target, each within a time limit. Thread safe.</summary>
internal sealed class S3Target(FeedServices services, TargetDefinition definition) : IDisposable
{
    public static readonly TargetType Type = new(
        KnownTarget.S3Type,
        [
            new("endpoint", "The address of the other store, such as `https://s3.example.com`.") { IsRequired = true },
            new("access_key", "The access key there.") { IsRequired = true },
            new("secret_key", "Its secret key.") { IsRequired = true, IsSecret = true },
            new("region", "The region to sign for. By default the store's answer names it."),
            new("cert_authority", "A PEM file with the authorities to trust instead of the system's."),
        ],
        Check);

    /// <summary>The longest time without progress. Socket buffers hide some seconds of a slow link.</summary>
    public static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(60);

    private readonly SemaphoreSlim _opening = new(1, 1);
    private (HttpClient Http, S3Client Client, string? Region)? _open;

    /// <summary>Bounds the versions in flight over all shards, and with them the connections and buffers.</summary>
    public SemaphoreSlim Slots { get; } = new(32, 32);

    /// <summary>Whether the operator has chosen to replicate without tags.</summary>
    public static bool OmitsTags(TargetDefinition target) => !new TargetSettings(target.Shown).IsOn("tags", true);

    /// <param name="bucket">Null only checks that the keys are accepted.</param>
    public async Task TestAsync(string? bucket, CancellationToken token)
    {
        try
        {
            var listing =
                new ClientRequest(HttpMethod.Get, bucket ?? "") { Query = bucket is null ? [] : [("max-keys", "1")] };
            await ReadAsync(listing, StallLimit, token);
        }
        catch (S3ClientException refusal) when (bucket is null && refusal.Code == "AccessDenied")
        {
            // The keys are right, and limited to some buckets.
            return;
        }
    }

    /// <summary>Returns the response's headers. A request that changes an object is marked as a replica's.</summary>
    /// <param name="body">Receives the call that reports progress, and returns a streamed body.</param>
    public async Task<Answer> SendAsync(
        ClientRequest request, CancellationToken token, Func<Action, HttpContent>? body = null)
    {
        using var limit = new CancellationTokenSource(StallLimit, services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        var (client, marked) = await PrepareAsync(request, either.Token);
        marked = body is null ? marked : marked with { Content = () => body(() => limit.CancelAfter(StallLimit)) };
        using HttpResponseMessage response = await client.OpenAsync(marked, either.Token);
        return new Answer(response);
    }

    /// <summary>Also returns the response's document, which may report an error after the status 200.</summary>
    public async Task<(Answer Answer, System.Xml.Linq.XElement Document)> ReadAsync(
        ClientRequest request, TimeSpan timeout, CancellationToken token)
    {
        using var limit = new CancellationTokenSource(timeout, services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        var (client, marked) = await PrepareAsync(request, either.Token);
        using HttpResponseMessage response = await client.OpenAsync(marked, either.Token);
        return (new Answer(response), ResponseReader.ToDocument(
            await ResponseReader.ReadAsync(response, either.Token)));
    }

    public void Dispose() => _open?.Http.Dispose();

    private static IEnumerable<DnsEndPoint> Check(TargetSettings settings)
    {
        Uri url = settings.Url("endpoint", "https", "http");
        return !OutboundGuard.IsOrigin(settings.Require("endpoint"))
            ? throw new FormatException("endpoint takes no path")
            : (settings["access_key"] + settings["region"]).AsSpan().ContainsAnyExceptInRange('!', '~')
                ? throw new FormatException("access_key and region take only ASCII without blanks")
            : [new DnsEndPoint(url.IdnHost, url.Port)];
    }

    private async ValueTask<(S3Client Client, ClientRequest Request)> PrepareAsync(
        ClientRequest request, CancellationToken token)
    {
        await _opening.WaitAsync(token);
        try
        {
            var (_, client, region) = _open ??= Open(await services.Catalog.OpenAsync(definition, token));
            return (client, request.With(ChangeOrigins.ReplicaHeader, "true") with { Region = region });
        }
        finally
        {
            _opening.Release();
        }
    }

    private (HttpClient, S3Client, string?) Open(TargetSettings settings)
    {
        Uri endpoint = settings.Url("endpoint", "https", "http");
        HttpMessageHandler handler = TargetAddresses.CreateHandler(endpoint, settings, int.MaxValue);
        var http = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
        var keys = new S3Keys(settings.Require("access_key"), settings.Require("secret_key"));
        return (http, new S3Client(http, endpoint, keys, services.Time), settings["region"]);
    }

    /// <summary>The headers of a successful response that replication uses.</summary>
    /// <param name="VersionId">Empty if the bucket there keeps no versions.</param>
    /// <param name="Source">The mark that <see cref="ReplicaHeaders"/> gave the object.</param>
    internal sealed record Answer(string VersionId, string? ETag, string? Source)
    {
        public Answer(HttpResponseMessage response)
            : this(
                Find(response, "x-amz-version-id") ?? "", Find(response, "ETag"), Find(response, ReplicaHeaders.Source))
        {
        }

        private static string? Find(HttpResponseMessage response, string name) =>
            response.Headers.NonValidated.TryGetValues(name, out var values) && $"{values}" is { Length: <= 1024 } value
                ? value
                : null;
    }
}
