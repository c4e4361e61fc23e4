using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using Ambry.Feed.Targets;
using Ambry.Gateway.Events;
using Ambry.Gateway.Pipeline;
using Ambry.Gateway.Replication;
using Ambry.Network;
using Ambry.S3.Client;

namespace Ambry.Feed.Replication;

/// <summary>Sends single requests to the S3 endpoint of a target, each within a time limit. Thread safe.</summary>
internal sealed class S3Target(FeedServices services, TargetDefinition definition) : IDisposable
{
    public const string TagsHeader = "x-amz-tagging";

    public static readonly TargetType Type = new(
        KnownTarget.S3Type,
        [
            new("endpoint", "The address of the other store, such as `https://s3.example.com`.") { IsRequired = true },
            new("access_key", "The access key there.") { IsRequired = true },
            new("secret_key", "Its secret key.") { IsRequired = true, IsSecret = true },
            new("session_token", "The token of temporary keys.") { IsSecret = true },
            new("region", "The region to sign for. By default the store's answer names it."),
            new("cert_authority", "A PEM file with the authorities to trust instead of the system's."),
            new("client_cert", "A PEM file with the certificate to present."),
            new("client_key", "A PEM file with its key."),
            new("addressing", "`path`, `virtual` for BUCKET.HOST, or `auto` (the default) for paths unless refused."),
            new("tags", "Whether tags are sent. By default on; R2, B2 and GCS have none."),
        ],
        Check);

    /// <summary>The longest time without progress. Socket buffers hide some seconds of a slow link.</summary>
    public static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(60);

    private readonly SemaphoreSlim _opening = new(1, 1);
    private (HttpClient Http, S3Client Client, string? Region)? _open;

    /// <summary>Another mark than this target's, to ask whether the server knows it as its own.</summary>
    public string? ShownMark { get; init; }

    /// <summary>Called for each successful response.</summary>
    public Action? OnAnswer { get; init; }

    /// <summary>Bounds the versions in flight over all shards, and with them the connections and buffers.</summary>
    public SemaphoreSlim Slots { get; } = new(32, 32);

    /// <summary>The algorithms whose checksums the server has refused or ignored.</summary>
    public ConcurrentDictionary<string, bool> UnknownChecksums { get; } = [];

    public UnansweredUploads Unanswered { get; } = new();

    /// <summary>Set once the server has refused parts of different sizes, as R2 does.</summary>
    public bool NeedsEvenParts { get; set; }

    /// <summary>Whether the operator has chosen to replicate without tags.</summary>
    public static bool OmitsTags(TargetDefinition target) => !new TargetSettings(target.Shown).IsOn("tags", true);

    /// <summary>Returns the response's headers. A request that changes an object is marked as a replica's.</summary>
    /// <param name="body">Receives the call that reports progress, and returns a streamed body.</param>
    public async Task<Answer> SendAsync(
        ClientRequest request, CancellationToken token, Func<Action, HttpContent>? body = null)
    {
        using var limit = new CancellationTokenSource(StallLimit, services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        var (client, marked) = await PrepareAsync(request, either.Token);
        if (body is not null)
        {
            marked = marked with { Content = () => body(() => limit.CancelAfter(StallLimit)) };
        }

        bool isTagging = request.Query.Any(parameter => parameter.Name == "tagging");
        if (isTagging && OmitsTags(definition))
        {
            return Answer.None;
        }

        try
        {
            using HttpResponseMessage response = await client.OpenAsync(marked, either.Token);
            OnAnswer?.Invoke();
            return new Answer(response);
        }
        catch (S3ClientException refusal) when (
            isTagging && refusal.Status == HttpStatusCode.NotImplemented && request.Body.Span.IndexOf("<Tag>"u8) < 0)
        {
            // A store without tags has none to remove.
            return Answer.None;
        }
        catch (S3ClientException refusal) when ((int)refusal.Status is 400 or 501
            && refusal.Message.Contains("tagging", StringComparison.OrdinalIgnoreCase))
        {
            throw new S3ClientException(
                refusal.Status, refusal.Code, $"{refusal.Message} The target's setting tags=off leaves tags out.");
        }
    }

    /// <summary>Reads a key's current object, and returns its MD5.</summary>
    public async Task<byte[]> HashAsync(string path, CancellationToken token)
    {
        using var limit = new CancellationTokenSource(StallLimit, services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);

        // Without the header, R2 and GCS unpack an object that is stored with gzip.
        var get = new ClientRequest(HttpMethod.Get, path) { UnsignedHeaders = [("accept-encoding", "gzip")] };
        var (client, marked) = await PrepareAsync(get, either.Token);
        using HttpResponseMessage response = await client.OpenAsync(marked, either.Token);
        await using Stream content = await response.Content.ReadAsStreamAsync(either.Token);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        byte[] buffer = new byte[64 * 1024];
        for (int count; (count = await content.ReadAsync(buffer, either.Token)) > 0; limit.CancelAfter(StallLimit))
        {
            hash.AppendData(buffer, 0, count);
        }

        return hash.GetCurrentHash();
    }

    /// <summary>Returns the refusal of a request whose failure is no fault; null after a success.</summary>
    public async Task<S3ClientException?> FindRefusalAsync(ClientRequest request, CancellationToken token)
    {
        try
        {
            await SendAsync(request, token);
            return null;
        }
        catch (S3ClientException refusal)
        {
            return refusal;
        }
    }

    /// <summary>Also returns the response's document, which may report an error after the status 200.</summary>
    public async Task<(Answer Answer, System.Xml.Linq.XElement Document)> ReadAsync(
        ClientRequest request, TimeSpan timeout, CancellationToken token)
    {
        using var limit = new CancellationTokenSource(timeout, services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        var (client, marked) = await PrepareAsync(request, either.Token);
        using HttpResponseMessage response = await client.OpenAsync(marked, either.Token);
        OnAnswer?.Invoke();
        return (new Answer(response), ResponseReader.ToDocument(
            await ResponseReader.ReadAsync(response, either.Token)));
    }

    public void Dispose() => _open?.Http.Dispose();

    private static S3Addressing AddressingOf(TargetSettings settings) =>
        Enum.Parse<S3Addressing>(settings.Choice("addressing", "auto", "path", "virtual"), ignoreCase: true);

    private static IEnumerable<DnsEndPoint> Check(TargetSettings settings)
    {
        Uri url = settings.Url("endpoint", "https", "http");
        settings.IsOn("tags");
        string signed = settings["access_key"] + settings["session_token"] + settings["region"];
        return !OutboundGuard.IsOrigin(settings.Require("endpoint"))
            ? throw new FormatException("endpoint takes no path")
            : AddressingOf(settings) == S3Addressing.Virtual && url.HostNameType != UriHostNameType.Dns
                ? throw new FormatException("addressing=virtual needs an endpoint with a host name")
            : signed.AsSpan().ContainsAnyExceptInRange('!', '~')
                ? throw new FormatException("session_token, access_key and region take only ASCII without blanks")
            : [new DnsEndPoint(url.IdnHost, url.Port)];
    }

    private async ValueTask<(S3Client Client, ClientRequest Request)> PrepareAsync(
        ClientRequest request, CancellationToken token)
    {
        await _opening.WaitAsync(token);
        try
        {
            var (_, client, region) = _open ??= Open(await services.PrepareCallAsync(definition, token));
            string mark = ReplicationLoops.MarkOf(definition.Name, definition.Id, services.Sites?.Place?.Group);
            var headers = request.Headers.Where(header => header.Name != TagsHeader || !OmitsTags(definition))
                .Append((ChangeOrigins.ReplicaHeader, ShownMark ?? mark));

            // Without it, a MinIO that replicates to this store would send the change back.
            if (definition.Minio is not null && request.Method != HttpMethod.Get && request.Method != HttpMethod.Head)
            {
                headers = headers.Append((ReplicationStatus.Header, ReplicationStatus.Replica));
            }

            return (client, request with { Headers = [.. headers], Region = region });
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
        var keys =
            new S3Keys(settings.Require("access_key"), settings.Require("secret_key"), settings["session_token"]);
        var client = new S3Client(http, endpoint, keys, services.Time) { Addressing = AddressingOf(settings) };
        return (http, client, settings["region"]);
    }

    /// <summary>The headers of a successful response that replication uses.</summary>
    /// <param name="VersionId">Empty if the bucket there keeps no versions.</param>
    /// <param name="Source">The mark that <see cref="ReplicaHeaders"/> gave the object.</param>
    internal sealed record Answer(string VersionId, string? ETag, string? Source)
    {
        public static readonly Answer None = new("", null, null);

        public Answer(HttpResponseMessage response)
            : this(
                Find(response, "x-amz-version-id") ?? "", Find(response, "ETag"), Find(response, ReplicaHeaders.Source))
        {
            LengthBytes = response.Content.Headers.ContentLength;
            HidesMd5 = Find(response, "x-amz-server-side-encryption") is "aws:kms" or "aws:kms:dsse";
            IsOfThisStore = Find(response, ReplicationLoops.Header) is not null;
            Headers = response.Headers.NonValidated
                .Where(_ => response.RequestMessage?.Method == HttpMethod.Head)
                .ToDictionary(header => header.Key.ToLowerInvariant(), header => $"{header.Value}");
            Checksums =
            [
                .. from header in response.Headers.NonValidated
                   where header.Key.StartsWith("x-amz-checksum-", StringComparison.OrdinalIgnoreCase)
                   select $"{header.Value}",
            ];
        }

        public long? LengthBytes { get; }

        /// <summary>Whether the object is under a KMS key, so that its ETag is no digest of its content.</summary>
        public bool HidesMd5 { get; }

        public bool IsOfThisStore { get; }

        /// <summary>Only of a HEAD, with names in lower case.</summary>
        public IReadOnlyDictionary<string, string> Headers { get; } = new Dictionary<string, string>();

        public IReadOnlyList<string> Checksums { get; } = [];

        public bool HasETag(string etag) => etag.Equals(ETag?.Trim('"'), StringComparison.OrdinalIgnoreCase);

        private static string? Find(HttpResponseMessage response, string name) =>
            response.Headers.NonValidated.TryGetValues(name, out var values) && $"{values}" is { Length: <= 1024 } value
                ? value
                : null;
    }
}
