using System.Collections.Frozen;
using System.Security;
using System.Text;
using System.Text.Json;
using Ambry.Gateway;
using Ambry.Identity.Iam;
using Ambry.Identity.Query;
using Ambry.S3.Auth;
using Ambry.S3.Minio;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Admin.Minio;

/// <summary>
/// MinIO's admin API on the S3 listener: verifies the signature, runs the call, and writes its result or error. Changes
/// run one at a time, because each takes several steps and opening its body takes 64 MiB. Thread safe.
/// </summary>
internal sealed class MinioAdminEndpoint(ProcessView process, AdminDispatcher dispatcher, ILoggerFactory logs)
{
    private const string Prefix = "/minio/admin/v3/";

    private static readonly TimeSpan TurnWaitMax = TimeSpan.FromSeconds(30);

    /// <summary>The parameters that the access log shows.</summary>
    private static readonly string[] LoggedParameters =
        ["accessKey", "name", "group", "status", "bucket", "policyName", "userOrGroup", "action", "arn"];

    private static readonly string[] SubResources =
        ["replication-metrics", "replication-reset", "replication-reset-status"];

    private static readonly FrozenDictionary<string, MinioOperation> Operations = MinioUsers.Operations
        .Append(MinioOpenId.Operation).Append(MinioAccount.Operation)
        .Concat(MinioGroups.Operations).Concat(MinioPolicies.Operations).Concat(MinioAttachments.Operations)
        .Concat(MinioServiceAccounts.Operations).Concat(MinioServer.Operations).Append(MinioTrace.Operation)
        .Concat(MinioQuotas.Operations).Concat(MinioConfig.Operations).Append(MinioService.Operation)
        .Concat(MinioRemotes.Operations).Concat(MinioReplicaReports.Operations).Concat(MinioResync.Operations)
        .Concat(MinioLdap.Operations)
        .ToFrozenDictionary(operation => operation.Route, StringComparer.Ordinal);

    private readonly SemaphoreSlim _changing = new(1, 1);
    private readonly AuditLog _audit = new(logs);

    /// <summary>Returns the sub-resource of a bucket that `mc replicate` asks for; null for other requests.</summary>
    public static string? FindSubResource(HttpRequest request) =>
        request.QueryString.Value?.Contains("replication-", StringComparison.Ordinal) == true
            ? Array.Find(SubResources, request.Query.ContainsKey)
            : null;

    public async Task InvokeAsync(HttpContext http, S3Gateway gateway, IamServices iam, string rootUser)
    {
        using ServiceRequest request = gateway.BeginServiceRequest(http);
        var exchange = new Exchange(http, request, iam, rootUser) { Gateway = gateway };
        QueryException? error = null;
        try
        {
            await AnswerAsync(exchange);
        }
        catch (Exception exception)
        {
            error = (exception is AdminException refusal ? MinioErrors.Of(refusal.Error) : exception as QueryException)
                ?? (exchange.Request.Translate(exception) is { } fault
                    ? MinioErrors.Of(fault.Error.Code, fault.Error.Status, fault.Message)
                    : null);
            if (error is null || http.Response.HasStarted)
            {
                return;
            }

            exchange.Request.AbandonBody();
            http.Response.StatusCode = error.Error.Status;
            exchange.Answer = Describe(error, exchange);
        }

        // The typed operations write their own lines.
        if (exchange.Call is { } call && exchange.Operation is { IsChange: true, Action: not "SetBucketQuota" })
        {
            string line = $"{http.Request.Method} {http.Request.Path}{http.Request.QueryString}";
            _audit.Note(
                AdminAccess.ToOperator(call.Credential.LogName, default),
                http.Connection.RemoteIpAddress,
                IamErrors.Quote(line),
                http.Response.StatusCode,
                call.Note is { } note ? IamErrors.Quote(note) : null,
                isCutOff: false);
        }

        exchange.Request.Detail = $"{exchange.Request.Detail} {exchange.Call?.Note}".Trim();
        if (!http.Response.HasStarted)
        {
            await WriteAsync(exchange);
        }

        exchange.Request.Finish(error?.Error.Code, exchange.Body.Length);
    }

    private static byte[] Describe(QueryException error, Exchange exchange) =>
        FindSubResource(exchange.Http.Request) is null
            ? JsonSerializer.SerializeToUtf8Bytes(
                new { error.Error.Code, error.Message, RequestId = exchange.Request.Id })
            : Encoding.UTF8.GetBytes(
                $"<Error><Code>{error.Error.Code}</Code><Message>{SecurityElement.Escape(error.Message)}</Message>"
                + $"<RequestId>{exchange.Request.Id}</RequestId></Error>");

    private static async Task WriteAsync(Exchange exchange)
    {
        HttpResponse response = exchange.Http.Response;
        response.Headers.CacheControl = "no-store";
        response.Headers["x-amz-request-id"] = exchange.Request.Id;
        if (exchange.Answer.Length > 0 && !await MinioExports.TryWriteAsync(exchange.Http, exchange.Answer))
        {
            bool isXml = response.StatusCode >= 400 && FindSubResource(exchange.Http.Request) is not null;
            response.ContentType = isXml ? "application/xml" : "application/json";
            response.ContentLength = exchange.Answer.Length;
            await response.Body.WriteAsync(exchange.Answer, CancellationToken.None);
        }
    }

    private static async Task<S3Credential> AuthenticateAsync(Exchange exchange) =>
        await exchange.Request.AuthenticateAsync("s3", exchange.Body) ?? throw MinioErrors.Denied();

    private async Task AnswerAsync(Exchange exchange)
    {
        HttpRequest request = exchange.Http.Request;
        string path = request.Path.Value!;
        exchange.Bucket = request.Query["bucket"].FirstOrDefault() ?? "";
        if (FindSubResource(request) is { } selector)
        {
            var domains = process.Node.Targets!.Services.GatewayOptions.Domains;
            var target = S3.Requests.S3Target.Parse(exchange.Request.Head, domains);
            (path, exchange.Bucket) = (target.IsObject ? Prefix : $"{Prefix}?{selector}", target.Bucket ?? "");
        }

        // Clients that speak version 4 repeat the call with version 3 after this status.
        if (!path.StartsWith(Prefix, StringComparison.Ordinal))
        {
            throw MinioErrors.Of("XMinioAdminVersionMismatch", 426, "This server has version 3 of the admin API.");
        }

        MinioOperation operation = Operations.GetValueOrDefault($"{request.Method} {path[Prefix.Length..]}")
            ?? throw MinioErrors.Of("NotImplemented", 501, MinioOpenId.FindAdvice(path[Prefix.Length..].Split('/'))
                ?? MinioExports.FindAdvice(path[Prefix.Length..])
                ?? "Ambry.S3 does not have this call of MinIO's admin API; see ambryctl --help.");
        (exchange.Operation, exchange.Request.Operation) = (operation, $"MinioAdmin{operation.Action}");
        exchange.Request.IsChange = operation.IsChange;
        exchange.Request.Describe(LoggedParameters, name => request.Query[name]);
        exchange.Request.IsAuthorized = () => exchange.Call is { IsChecked: true };
        await exchange.Request.AdmitBodyAsync(QueryEndpoint.BodyBytesMax);
        exchange.Body = await QueryEndpoint.ReadBodyAsync(exchange.Http);
        S3Credential credential = await AuthenticateAsync(exchange);
        if (!operation.IsChange && !exchange.NeedsArgon2)
        {
            await RunAsync(exchange, operation, credential);
            return;
        }

        if (!await _changing.WaitAsync(TurnWaitMax, exchange.Http.RequestAborted))
        {
            throw MinioErrors.Of("SlowDown", 503, "Too many changes are waiting; try again.");
        }

        try
        {
            // The change before this one may have revoked the caller.
            await RunAsync(exchange, operation, await AuthenticateAsync(exchange));
        }
        finally
        {
            _changing.Release();
        }
    }

    private MinioCall Begin(Exchange exchange, MinioOperation operation, S3Credential credential) =>
        new(operation, exchange.Http, credential, exchange.Body)
        {
            Iam = exchange.Iam,
            Gateway = exchange.Gateway,
            Bucket = exchange.Bucket,
            RootUser = exchange.RootUser,
            Process = process,
            Dispatcher = dispatcher,
            Keys = exchange.Request.ReadKeys(),
        };

    private async Task RunAsync(Exchange exchange, MinioOperation operation, S3Credential credential)
    {
        MinioCall call = exchange.Call = Begin(exchange, operation, credential);
        if (exchange.NeedsArgon2 && !call.HasRoomToDerive())
        {
            throw MinioErrors.Of("SlowDown", 503, "The server lacks the memory to encrypt its answer now; try again.");
        }

        object? result = await operation.Run(call);
        if (!call.IsChecked)
        {
            throw new InvalidOperationException($"{operation.Route} did not check the caller's permission.");
        }

        if (result is MinioTrace trace)
        {
            exchange.Request.Dispose();
            await trace.WriteAsync(
                exchange.Http.Response,
                async () => await exchange.Gateway.RefreshAsync(credential, call.Token) is { } present
                    && Begin(exchange, operation, present).IsAllowed());
            return;
        }

        byte[] json = result is null ? [] : result as byte[] ?? JsonSerializer.SerializeToUtf8Bytes(result);
        exchange.Answer = !operation.IsSealed || call.IsFromConsole ? json
            : exchange.NeedsArgon2 ? await MinioPayload.SealWithArgon2Async(credential, json)
            : MinioPayload.Seal(credential, json);
        exchange.Http.Response.StatusCode = operation.Status;
    }

    /// <summary>The parts of a request that its response, log line and audit line need.</summary>
    private sealed record Exchange(HttpContext Http, ServiceRequest Request, IamServices Iam, string RootUser)
    {
        public required S3Gateway Gateway { get; init; }

        public MinioOperation? Operation { get; set; }

        /// <summary>MinIO's SDKs for Python and Java open no other answer.</summary>
        public bool NeedsArgon2 => Operation is { IsSealed: true } && !MinioCall.IsOfGoClient(Http.Request)
            && $"{Http.Request.Headers.UserAgent}".StartsWith("MinIO ", StringComparison.Ordinal);

        public MinioCall? Call { get; set; }

        public string Bucket { get; set; } = "";

        public byte[] Body { get; set; } = [];

        public byte[] Answer { get; set; } = [];
    }
}
