using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;
using Ambry.S3.Client;

namespace Ambry.Mc;

/// <summary>One run of a verb: its arguments, its output and its connections. Not thread safe.</summary>
internal sealed class Invocation(List<string> arguments, ILookup<string, string> flags, Output output) : IDisposable
{
    private static readonly TimeSpan ConnectPause = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<string, S3Client> _clients = [];
    private HttpClient? _http;

    public List<string> Arguments => arguments;

    public Aliases Aliases => field ??= new Aliases(Value("config-dir"), output.Terminal.Variable);

    /// <summary>How long a connection is tried. An init service usually starts together with its store.</summary>
    public TimeSpan Patience { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>Whether certificates are left unchecked.</summary>
    public bool IsInsecure { get; set; } =
        IsOn(flags["insecure"].LastOrDefault()) || IsOn(output.Terminal.Variable("MC_INSECURE"));

    public Output Output => output;

    public static bool IsOn(string? value) => value?.ToLowerInvariant() is "true" or "t" or "1" or "on";

    public string? Value(string flag) => flags[flag].LastOrDefault();

    public IEnumerable<string> Values(string flag) => flags[flag];

    public bool Has(string flag) => Value(flag)?.ToLowerInvariant() is not (null or "false" or "f" or "0");

    /// <inheritdoc cref="Output.Report"/>
    public void Report(object? fields, params IEnumerable<string> lines) => output.Report(fields, lines);

    /// <summary>Null if the text does not begin with an alias.</summary>
    public Target? FindTarget(string text)
    {
        string[] parts = text.Split('/', 3);
        if (!_clients.TryGetValue(parts[0], out S3Client? s3) && Aliases.Find(parts[0]) is { } alias)
        {
            _clients[parts[0]] = s3 = Connect(alias);
        }

        return s3 is null
            ? null
            : new Target(s3, parts[0], parts.ElementAtOrDefault(1) ?? "", parts.ElementAtOrDefault(2) ?? "");
    }

    /// <summary>
    /// Whether the text is a local path. One with a slash must begin with an existing folder, or a misspelt alias would
    /// pass for it.
    /// </summary>
    public bool IsLocal(string text) =>
        FindTarget(text) is null && (text.Split('/') is not [not "" and var first, _, ..] || Directory.Exists(first));

    public Target Server(string text) => FindTarget(text)
        ?? throw new CommandException($"There is no alias '{text.Split('/')[0]}'. Add it with 'mc alias set'.");

    public Target Bucket(string text) => Server(text) is { Bucket.Length: > 0 } target
        ? target
        : throw new CommandException($"'{text}' names no bucket.");

    public S3Client Connect(Alias alias)
    {
        _http ??= new HttpClient(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = !alias.Url.IsLoopback,
            ConnectCallback = ConnectAsync,
            SslOptions = { RemoteCertificateValidationCallback = (_, _, _, errors) => errors == 0 || IsInsecure },
        });
        return new S3Client(_http, alias.Url, alias.Keys, TimeProvider.System);
    }

    public void Dispose() => _http?.Dispose();

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken token)
    {
        long began = TimeProvider.System.GetTimestamp();
        for (bool isFirst = true; ; isFirst = false)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            try
            {
                await socket.ConnectAsync(context.DnsEndPoint, token);
                return new NetworkStream(socket, ownsSocket: true);
            }
            catch (SocketException fault) when (TimeProvider.System.GetElapsedTime(began) < Patience)
            {
                socket.Dispose();
                string note = $"mc: waiting for {context.DnsEndPoint.Host}:{context.DnsEndPoint.Port}: {fault.Message}";
                if (isFirst)
                {
                    output.Terminal.Error.WriteLine(note);
                }
                else
                {
                    await Task.Delay(ConnectPause, token);
                }
            }
        }
    }
}

/// <summary>An argument of the form ALIAS/BUCKET/KEY. The bucket and the key may be empty.</summary>
internal sealed record Target(S3Client S3, string Alias, string Bucket, string Key)
{
    public override string ToString() => $"{Alias}/{Bucket}/{Key}".TrimEnd('/');

    public string Url => $"{S3.Endpoint.GetLeftPart(UriPartial.Authority)}/{Bucket}{(Bucket == "" ? "" : "/")}{Key}";

    public Task PutAsync(string name, XElement document)
    {
        byte[] body = Encoding.UTF8.GetBytes(document.ToString(SaveOptions.DisableFormatting));
        ClientRequest request = OfBucket(HttpMethod.Put, name) with { Body = body };
        return S3.SendAsync(request.With("content-md5", Convert.ToBase64String(MD5.HashData(body))), default);
    }

    public ClientRequest OfObject(HttpMethod method) => new(method, $"{Bucket}/{Key}");

    public ClientRequest OfBucket(HttpMethod method, string? document = null) =>
        new(method, Bucket) { Query = document is null ? [] : [(document, "")] };
}
