using System.Text;
using Ambry.Access;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Protocol;
using Ambry.S3.Auth;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Requests;

namespace Ambry.Gateway.InProcess;

/// <summary>The arguments of an in-process call. Immutable.</summary>
internal sealed record CallArguments(S3OperationKind Kind, string Bucket, string Key = "")
{
    public string? VersionId { get; init; }

    /// <summary>The escaped parameters of a listing.</summary>
    public string? Query { get; init; }

    public IEnumerable<KeyValuePair<string, string>> Headers { get; init; } = [];

    public Stream Body { get; init; } = Stream.Null;
}

/// <summary>Takes in-process calls through the steps of a request that follow authentication. Thread safe.</summary>
internal sealed class InProcessCalls(
    IIdSource ids,
    Owners owners,
    Permissions permissions,
    Authorizer authorizer,
    AccessAudit audit,
    GatewayOptions options,
    TimeProvider time)
{
    public IPrincipalDirectory Directory => owners.Directory;

    /// <param name="handle">Runs once the call is authorized.</param>
    public async Task<T> RunAsync<T>(
        Requester who, CallArguments arguments, Func<InProcessCall, Task<T>> handle, CancellationToken token)
    {
        var call = await AuthorizeAsync(who, arguments, token);
        call.Rates = who.FindRates?.Invoke()?.WithBuckets(call);
        await (call.Rates?.WaitAsync(token) ?? default);
        try
        {
            var result = await handle(call);
            audit.NoteCompleted(call);
            return result;
        }
        catch (S3Exception fault) when (Authorizer.MayReplace(fault))
        {
            await authorizer.ReplaceFaultAsync(call, fault);
            throw;
        }
    }

    public async Task<InProcessCall> AuthorizeAsync(Requester who, CallArguments arguments, CancellationToken token)
    {
        if (who.Principal.ExpiresAt <= time.GetUtcNow())
        {
            throw new S3Exception(S3Errors.ExpiredToken);
        }

        var call = Begin(who, arguments, token);
        await authorizer.CheckAsync(call);
        UnsupportedHeaders.Check(call.Operation, call.Request, call.Target);
        return call;
    }

    private static string TargetOf(S3Operation operation, CallArguments arguments)
    {
        // Escaping would replace a lone surrogate, and so name another object.
        if (Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(arguments.Key)) != arguments.Key)
        {
            throw new S3Exception(S3Errors.InvalidURI, "A key must be valid Unicode.");
        }

        var query = arguments.VersionId is { } id ? $"versionId={Uri.EscapeDataString(id)}" : operation.Selector;
        var path = $"/{Uri.EscapeDataString(arguments.Bucket)}/{Uri.EscapeDataString(arguments.Key)}";
        return $"{path}?{arguments.Query ?? query}";
    }

    /// <summary>Parses the names as a request's, so that both have the same limits.</summary>
    private InProcessCall Begin(Requester who, CallArguments arguments, CancellationToken token)
    {
        var operation = S3OperationTable.Find(arguments.Kind);
        var request = new S3Request(operation.Method, TargetOf(operation, arguments), Host: "", HeadersOf(arguments));
        var target = S3Target.Parse(request, domains: []);
        if (S3OperationTable.Resolve(request, target).Kind != operation.Kind)
        {
            throw new S3Exception(
                S3Errors.InvalidRequest, $"The key or a header asks for another operation than {operation.Name}.");
        }

        return new InProcessCall(who, arguments.Body, RequestIds.Next(ids), owners, permissions, token)
        {
            Request = request,
            Target = target,
            Operation = operation,
            Authentication = who.Signature ?? S3Authentication.Unsigned(who.Principal),
            Audit = audit,
            Exemption = who.Exemption,
        };
    }

    private S3Headers HeadersOf(CallArguments arguments)
    {
        var (headers, bytes) = (new S3Headers(), 0);
        foreach (var (name, value) in arguments.Headers)
        {
            headers.Add(name, value);
            bytes += name.Length + Encoding.UTF8.GetByteCount(value);
        }

        return bytes <= options.HeaderBytesMax ? headers : throw new S3Exception(S3Errors.RequestHeaderSectionTooLarge);
    }
}
