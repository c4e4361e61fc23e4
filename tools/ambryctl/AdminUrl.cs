using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net.Http.Headers;
using Ambry.Control.Access;
using Ambry.Control.Cluster;

namespace Ambry.Control;

/// <summary>The admin listener of verbs about one process, whatever its role: HOST:PORT, or a URL.</summary>
internal static class AdminUrl
{
    public static readonly Option<Uri> Admin = new("--admin")
    {
        Description = "The admin listener.",
        HelpName = "HOST:PORT",
        CustomParser = Parse,
        Arity = ArgumentArity.ExactlyOne,
        DefaultValueFactory = _ => new Uri("http://127.0.0.1:9001"),
    };

    /// <summary>Creates a client for the <see cref="Admin"/> address that sends the token.</summary>
    public static HttpClient Client(ParseResult parsed, TimeSpan limit, int answerBytesMax)
    {
        Uri admin = AddressOf(parsed);
        string? bearer = ClusterOptions.TokenOf(parsed);
        AdminLink link = AdminLink.Of(parsed, bearer, []);

        // A proxy from the environment cannot reach this machine's loopback.
        var handler = new SocketsHttpHandler { SslOptions = link.ToSslOptions(), UseProxy = !admin.IsLoopback };
        var http = new HttpClient(new LocalToken(handler))
        {
            BaseAddress = admin,
            Timeout = limit,
            MaxResponseContentBufferSize = answerBytesMax,
        };
        if (!string.IsNullOrEmpty(bearer))
        {
            http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", bearer);
        }

        return http;
    }

    /// <summary>With --ca, a bare HOST:PORT uses TLS.</summary>
    public static Uri AddressOf(ParseResult parsed)
    {
        Uri admin = parsed.GetValue(Admin)!;
        bool hadScheme = parsed.GetResult(Admin)?.Tokens.Any(
            word => word.Value.Contains("://", StringComparison.Ordinal)) == true;
        return parsed.GetValue(AdminLink.Ca) is null || hadScheme
            ? admin
            : new UriBuilder(admin) { Scheme = Uri.UriSchemeHttps }.Uri;
    }

    private static Uri? Parse(ArgumentResult argument)
    {
        string text = argument.Tokens[0].Value;
        bool isUrl = text.Contains("://", StringComparison.Ordinal);
        if (Uri.TryCreate(isUrl ? text : $"http://{text}", UriKind.Absolute, out Uri? url)
            && url.Scheme is "http" or "https"
            && (isUrl || text.LastIndexOf(':') > text.LastIndexOf(']')))
        {
            return url;
        }

        argument.AddError($"'{text}' is not HOST:PORT, nor a URL that begins with http:// or https://.");
        return null;
    }
}
