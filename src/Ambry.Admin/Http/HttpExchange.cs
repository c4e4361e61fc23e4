using Ambry.Access;
using Ambry.Admin.Api;
using Ambry.Gateway;
using Ambry.Protocol;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Ambry.Admin;

/// <summary>One request of the admin listener. Not thread safe.</summary>
internal sealed class HttpExchange(HttpContext context, AdminOperation operation) : IAdminExchange
{
    public string Request =>
        $"{context.Request.Method} {context.Request.Path.ToUriComponent()}{context.Request.QueryString.Value}";

    public string? Machine { get; init; }

    public static Task SendAsync(HttpContext context, string contentType, Download content, CancellationToken token)
    {
        HttpResponse response = context.Response;
        response.ContentType = contentType;
        response.Headers.CacheControl = "no-store";
        response.ContentLength = content.SizeBytes;
        return HttpMethods.IsHead(context.Request.Method)
            ? Task.CompletedTask
            : content.WriteAsync(response.Body, token);
    }

    public async Task<object> ReadAsync(CancellationToken token)
    {
        if (operation.Action.Right != OperatorRight.None)
        {
            context.Features.Get<IClientConnection>()?.Trust();
        }

        if (operation.RequestType == typeof(NoRequest))
        {
            return new NoRequest();
        }

        try
        {
            return RequestCodec.TryDecode(operation, Find, await ReadBodyAsync(token)) ?? operation.Malformed;
        }
        catch (BadHttpRequestException fault) when (fault.StatusCode == StatusCodes.Status413PayloadTooLarge)
        {
            return operation.TooLong ?? operation.Malformed;
        }
    }

    public Task WriteAsync(AdminResult result, CancellationToken token)
    {
        context.Response.Headers[ClusterApi.ForkHostsHeader] = result.ForkHosts;
        if (result.ETag is { } version)
        {
            context.Response.Headers.ETag = $"\"{version}\"";
        }

        context.Response.StatusCode = (int)result.Status;
        return result.Body switch
        {
            AdminError error => WriteLineAsync(result.Status, error.Message),
            TextLine line => WriteLineAsync(result.Status, line.Text),
            _ => SendAsync(
                context,
                operation.ContentType,
                result.Body as Download ?? Download.Of(AdminJson.Write(result.Body)),
                token),
        };
    }

    public async Task<bool> TryFailAsync(AdminError error)
    {
        if (context.Response.HasStarted)
        {
            context.Abort();
            return false;
        }

        context.Response.Clear();
        await WriteLineAsync(error.Code, error.Message);
        return true;
    }

    private IReadOnlyList<string?> Find(FieldPlace place, string name) => place switch
    {
        FieldPlace.Path => [(string?)context.Request.RouteValues[name]],
        FieldPlace.Header => context.Request.Headers[name].ToArray(),
        _ => context.Request.Query[name].ToArray(),
    };

    private async Task<byte[]> ReadBodyAsync(CancellationToken token)
    {
        if (operation.BodyBytesMax == 0)
        {
            return [];
        }

        context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize =
            operation.BodyBytesMax;
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body, token);
        return body.ToArray();
    }

    private Task WriteLineAsync(AdminStatus status, PlainText line) =>
        AdminServer.WriteAsync(context, (int)status, line.ToString());
}
