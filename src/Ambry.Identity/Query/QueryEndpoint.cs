using System.Text;
using Ambry.Access;
using Ambry.Gateway;
using Ambry.Identity.Oidc;
using Ambry.Identity.Sts;
using Ambry.S3.Auth;
using Microsoft.AspNetCore.Http;

namespace Ambry.Identity.Query;

/// <summary>
/// The endpoint of IAM and STS, a terminal middleware: reads the parameters, verifies the signature, runs the action's
/// handler and writes its result or error. Thread safe.
/// </summary>
internal sealed class QueryEndpoint(
    S3Gateway gateway, QueryActions actions, SessionCredentials credentials, GatewayOptions options, TimeProvider time)
{
    /// <summary>Holds a policy of the greatest length with every character percent-encoded.</summary>
    public const int BodyBytesMax = 512 * 1024;

    private const int ReadBytes = 4096;

    /// <summary>The parameters that the access log shows. Others may hold tokens.</summary>
    private static readonly string[] LoggedParameters =
    [
        "UserName", "NewUserName", "GroupName", "NewGroupName", "RoleName", "RoleArn", "RoleSessionName", "PolicyName",
        "PolicyArn", "VersionId", "PermissionsBoundary", "AccessKeyId", "Status", "OpenIDConnectProviderArn",
    ];

    private readonly AccessState _state = new(options.OwnerId);

    public async Task InvokeAsync(HttpContext http)
    {
        using ServiceRequest request = gateway.BeginServiceRequest(http);
        var exchange = new Exchange(http, request);
        if (HttpMethods.IsOptions(http.Request.Method))
        {
            // A preflight needs only the CORS headers, which are already set.
            return;
        }

        QueryException? error = null;
        byte[] document;
        try
        {
            document = await RunAsync(exchange);
        }
        catch (Exception exception)
        {
            error = exception as QueryException
                ?? (exchange.Request.Translate(exception) is { } fault ? QueryErrors.Of(fault) : null);
            if (error is null)
            {
                return;
            }

            exchange.Request.AbandonBody();
            document = QueryDocuments.OfError(exchange.Service, error, exchange.Request.Id);
        }

        http.Response.StatusCode = error?.Error.Status ?? StatusCodes.Status200OK;
        http.Response.ContentType = "text/xml";
        http.Response.ContentLength = document.Length;
        http.Response.Headers.CacheControl = "no-store";
        http.Response.Headers["x-amzn-RequestId"] = exchange.Request.Id;
        await http.Response.Body.WriteAsync(document, CancellationToken.None);
        exchange.Request.Finish(error?.Error.Code, exchange.Body.Length);
    }

    private async Task<byte[]> RunAsync(Exchange exchange)
    {
        (HttpContext http, ServiceRequest request) = (exchange.Http, exchange.Request);
        if (http.Request.Path.Value != "/" || http.Request.Method is not ("GET" or "POST"))
        {
            throw new QueryException(QueryErrors.InvalidAction, "IAM and STS take GET and POST at the path /.");
        }

        await request.AdmitBodyAsync(BodyBytesMax);

        // The body counts whatever its type: Content-Type need not be signed, and must not hide signed parameters.
        exchange.Body = await ReadBodyAsync(http);
        var parameters = QueryParameters.Parse(
            request.Head.Target.Split('?', 2) is [_, var query] ? query : "",
            Encoding.Latin1.GetString(exchange.Body).TrimEnd('\r', '\n'));
        QueryAction action = Resolve(exchange, parameters);
        S3Credential? credential = action.IsSigned ? await AuthenticateAsync(exchange, action) : null;
        var call = new QueryCall(action, request.ReadKeys(), _state, credential, credentials)
        {
            Parameters = parameters,
            UserClaims = http.Features.Get<UserClaims>(),
            IsFromConsole = http.Features.Get<ConsoleMark>() is not null,
            RequestId = request.Id,
            Now = time.GetUtcNow(),
            Aborted = http.RequestAborted,
            Address = request.Address,
            ClaimedAddress = request.ClaimedAddress,
        };
        request.IsAuthorized = () => call.IsChecked;
        QueryResult? result = await action.Handle(call);
        if (!call.IsChecked)
        {
            throw new InvalidOperationException($"{action.Name} did not check the caller's permission.");
        }

        if (action.ChangesAccess)
        {
            request.LogAccessChange();
        }

        return QueryDocuments.OfResult(action, result, request.Id);
    }

    private QueryAction Resolve(Exchange exchange, QueryParameters parameters)
    {
        string? version = parameters["Version"];
        exchange.Service = version == QueryService.Iam.Version ? QueryService.Iam : QueryService.Sts;
        string name = parameters["Action"]
            ?? throw new QueryException(QueryErrors.MissingAction, "The request has no Action parameter.");
        if (actions.Find(name) is not { } action || (version is not null && version != action.Service.Version))
        {
            throw new QueryException(
                QueryErrors.InvalidAction,
                $"Could not find operation {name} for version {version ?? "NO_VERSION_SPECIFIED"}");
        }

        exchange.Service = action.Service;
        exchange.Request.Operation = action.Name;
        exchange.Request.IsChange = action.ChangesAccess;
        exchange.Request.Describe(LoggedParameters, name => parameters[name]);
        return action;
    }

    private async ValueTask<S3Credential> AuthenticateAsync(Exchange exchange, QueryAction action)
    {
        S3Credential credential = await exchange.Request.AuthenticateAsync(action.Service.Name, exchange.Body)
            ?? throw new QueryException(
                QueryErrors.MissingAuthenticationToken, "Request is missing Authentication Token");
        credentials.NoteUse(credential, action.Service.Name, options.Region, time.GetUtcNow());
        if (action.Service == QueryService.Iam
            && credential.Principal is { IssuedAt: not null, Kind: not PrincipalKind.RoleSession, External: null })
        {
            throw new QueryException(
                QueryErrors.InvalidClientTokenId,
                "The security token included in the request is invalid: "
                    + "credentials from GetSessionToken or GetFederationToken cannot call IAM.");
        }

        // A session or a new key would outlive the service account's policy and expiry.
        return credential.Principal.IsServiceAccount && action.Name != "GetCallerIdentity"
            ? throw new QueryException(QueryErrors.AccessDenied, $"A service account cannot call {action.Name}.")
            : credential;
    }

    /// <summary>Grows with the bytes received, so that a stated length alone reserves no memory.</summary>
    public static async ValueTask<byte[]> ReadBodyAsync(HttpContext http)
    {
        using var body = new MemoryStream();
        byte[] buffer = new byte[ReadBytes];
        while (!(http.Request.ContentLength > BodyBytesMax) && body.Length <= BodyBytesMax)
        {
            int count = await http.Request.Body.ReadAsync(buffer, http.RequestAborted);
            if (count == 0)
            {
                return body.ToArray();
            }

            body.Write(buffer, 0, count);
        }

        throw new QueryException(
            QueryErrors.RequestEntityTooLarge, $"The body of a request has at most {BodyBytesMax} bytes.");
    }

    /// <summary>The parts of a request that its error response and log line need.</summary>
    private sealed record Exchange(HttpContext Http, ServiceRequest Request)
    {
        public QueryService Service { get; set; } = QueryService.Sts;

        public byte[] Body { get; set; } = [];
    }
}
