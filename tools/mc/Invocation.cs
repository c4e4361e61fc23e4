using System.Net.Sockets;
using Ambry.S3.Client;

namespace Ambry.Mc;

/// <summary>One run of a verb: its arguments, its output and its connections. Not thread safe.</summary>
internal sealed class Invocation(List<string> arguments, Dictionary<string, string> flags, Terminal terminal)
    : IDisposable
{
    private static readonly TimeSpan ConnectPause = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<string, S3Client> _clients = [];
    private HttpClient? _http;

    public List<string> Arguments => arguments;

    public Aliases Aliases => field ??= new Aliases(Value("config-dir"), terminal.Variable);

    /// <summary>How long a connection is tried. An init service usually starts together with its store.</summary>
    public TimeSpan Patience { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>Whether certificates are left unchecked.</summary>
    public bool IsInsecure { get; set; } =
        flags.GetValueOrDefault("insecure") == "true" || terminal.Variable("MC_INSECURE") is "true" or "1" or "on";

    /// <summary>Names and a server's messages must not control the terminal.</summary>
    public static string Printable(string text) => string.Concat(text.Select(c => char.IsControl(c) ? '?' : c));

    public string? Value(string flag) => flags.GetValueOrDefault(flag);

    public bool Has(string flag) => Value(flag) is not (null or "false");

    public void Print(string line) => terminal.Output.WriteLine(Printable(line));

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
                await (isFirst ? terminal.Error.WriteLineAsync(note) : Task.Delay(ConnectPause, token));
            }
        }
    }
}

/// <summary>An argument of the form ALIAS/BUCKET/KEY. The bucket and the key may be empty.</summary>
internal sealed record Target(S3Client S3, string Alias, string Bucket, string Key)
{
    public override string ToString() => $"{Alias}/{Bucket}/{Key}".TrimEnd('/');

    public ClientRequest OfObject(HttpMethod method) => new(method, $"{Bucket}/{Key}");

    public ClientRequest OfBucket(HttpMethod method, string? document = null) =>
        new(method, Bucket) { Query = document is null ? [] : [(document, "")] };
}
