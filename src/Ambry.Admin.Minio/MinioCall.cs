using System.Text.Json;
using Ambry.Access;
using Ambry.Admin.Api;
using Ambry.Configuration;
using Ambry.Feed;
using Ambry.Feed.Replication;
using Ambry.Feed.Targets;
using Ambry.Gateway;
using Ambry.Gateway.Documents;
using Ambry.Gateway.InProcess;
using Ambry.Identity.Iam;
using Ambry.Identity.People;
using Ambry.Identity.Query;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.S3.Auth;
using Ambry.S3.Errors;
using Ambry.S3.Minio;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin.Minio;

/// <summary>
/// An authenticated call of MinIO's admin API as its handler sees it. Refusals throw <see cref="QueryException"/>.
/// Not thread safe.
/// </summary>
internal sealed class MinioCall(MinioOperation operation, HttpContext http, S3Credential credential, byte[] body)
{
    /// <summary>For the youngest generation and for new uploads.</summary>
    private const long SpareBytes = 48 * 1024 * 1024;

    public required IamServices Iam { get; init; }

    public required ProcessView Process { get; init; }

    public required S3Gateway Gateway { get; init; }

    /// <summary>The bucket that the call names.</summary>
    public required string Bucket { get; init; }

    public required AdminDispatcher Dispatcher { get; init; }

    /// <summary>The root's access key, which MinIO takes for its name.</summary>
    public required string RootUser { get; init; }

    /// <summary>The condition keys of the request.</summary>
    public required ConditionValues Keys { get; init; }

    public S3Credential Credential => credential;

    public Principal Caller => credential.Principal;

    /// <summary>The IAM user or external user behind the key; null for the root account.</summary>
    public string? CallerUserId => Caller.Kind == PrincipalKind.User ? Caller.UniqueId : null;

    /// <summary>Only the root's own keys are an operator's.</summary>
    public PersonResolver People => new(Iam, CallerId.Of(Caller).IsRoot ? null : Caller);

    public string Host => http.Request.Host.Value ?? "";

    public string Scheme => http.Request.Scheme;

    public TargetHost Targets => Process.Node.Targets!;

    public Requester Requester => Gateway.ActFor(Caller, http, credential.AccessKey);

    public IHeaderDictionary ResponseHeaders => http.Response.Headers;

    public byte[] Body => body;

    /// <summary>The console's pages have no secret key, so their bodies are not encrypted.</summary>
    public bool IsFromConsole => http.Features.Get<ConsoleMark>() is not null;

    /// <summary>Whether the handler has asked for a decision. No response is sent otherwise.</summary>
    public bool IsChecked { get; private set; }

    /// <summary>Extra detail for the audit line; never a secret.</summary>
    public string? Note { get; set; }

    /// <summary>A client that disconnects must not leave half a change.</summary>
    public CancellationToken Token => operation.IsChange ? CancellationToken.None : http.RequestAborted;

    private AccessState State => new(Iam.Keys.Iam.Root.Id);

    /// <summary>Empty if the query lacks the parameter.</summary>
    public string this[string name] => http.Request.Query[name].FirstOrDefault() ?? "";

    /// <summary>Whether `mc`, or another program with MinIO's admin client for Go, has sent a request.</summary>
    public static bool IsOfGoClient(HttpRequest request) =>
        $"{request.Headers.UserAgent}".Contains("madmin-go", StringComparison.Ordinal);

    public string[] All(string name) => [.. http.Request.Query[name].OfType<string>()];

    public bool IsAllowed(string? action = null) =>
        MinioAdminRules.Allows(Caller, $"admin:{action ?? operation.Action}", Keys, State);

    /// <param name="isOwn">Whether the call concerns only the caller's own user or keys.</param>
    public void Authorize(bool isOwn = false, string? action = null)
    {
        IsChecked = true;
        if (!IsAllowed(action)
            && !(isOwn && MinioAdminRules.AllowsOwn(Caller, $"admin:{action ?? operation.Action}", Keys, State)))
        {
            throw MinioErrors.Denied();
        }
    }

    /// <summary>Authorizes the call like GetBucketReplication, and fails like it.</summary>
    public async Task<ReplicatedBucket> ReadRulesAsync()
    {
        IsChecked = true;
        await Gateway.InProcess.GetDocumentAsync(Requester, Bucket, BucketDocumentKind.Replication, Token);
        return await ReplicatedBucket.FindAsync(Process.Store, await RequireBucketAsync(), Token)
            ?? throw new S3Exception(S3Errors.ReplicationConfigurationNotFoundError);
    }

    public async Task<BucketRecord> RequireBucketAsync() =>
        await Process.Store.FindBucketAsync(Bucket, Token) ?? throw MinioErrors.NoSuchBucket(Bucket);

    public ValueTask<IamAccount> ReadAccountAsync() => Iam.Store.ReadAsync(Iam.Keys.Iam.Root.Id, Token);

    /// <summary>
    /// Runs a transaction on the root account. It may run more than once. A caller that another gateway has just
    /// disabled or removed is refused, because setting its own password would undo that.
    /// </summary>
    public ValueTask<T> ChangeAsync<T>(Func<IamEdit, T> change) => Iam.Store.ChangeAsync(
        Iam.Keys.Iam.Root.Id,
        edit => CallerUserId is null || edit.Before.FindUser(CallerUserId) is { IsDisabled: not true }
            ? change(edit)
            : throw MinioErrors.Denied(),
        Token);

    /// <summary>Runs an operation of the admin listener, which this call's authorization stands for.</summary>
    public Task<AdminResult<TResponse>> RunAsync<TRequest, TResponse>(
        AdminOperation<TRequest, TResponse> typed, TRequest request)
        where TRequest : class
        where TResponse : class => Dispatcher.CallAsync(
        typed,
        request,
        AdminAccess.ToOperator(credential.LogName, typed.Action.Right),
        http.Connection.RemoteIpAddress,
        Token);

    /// <inheritdoc cref="TargetHost.DefineAsync"/>
    public async Task DefineAsync(TargetDefinition target, TargetSettings settings, TargetDefinition? former)
    {
        var readers = await Targets.Feed.Readers.ListAsync(0, Token);
        if (readers.Count(reader => reader.Name != target.Name) >= FeedReader.CountMax)
        {
            throw MinioErrors.Invalid($"A store has at most {FeedReader.CountMax} targets.");
        }

        await Targets.DefineAsync(target, settings, former, Token);
    }

    public T Read<T>() => Parse<T>(body);

    public async Task<T> OpenAsync<T>() => Parse<T>(await OpenAsync());

    public async Task<byte[]> OpenAsync() => IsFromConsole ? body : MinioPayload.NeedsArgon2(body) && !HasRoomToDerive()
        ? throw MinioErrors.Of("SlowDown", 503, "The server lacks the memory to decrypt this call now; try again.")
        : await MinioPayload.TryOpenAsync(credential, body)
            ?? throw MinioErrors.BadBody("The body is not encrypted with the caller's secret key.");

    /// <summary>Argon2 takes a third of the smallest heap. Running out would fail other callers' requests.</summary>
    public bool HasRoomToDerive()
    {
        long usedMax = MemoryBudget.OfProcess.HeapBytes - MinioPayload.Argon2Bytes - SpareBytes;
        return CallerId.Of(Caller).IsRoot
            || GC.GetTotalMemory(forceFullCollection: false) < usedMax
            || GC.GetTotalMemory(forceFullCollection: true) < usedMax;
    }

    private static T Parse<T>(byte[] json)
    {
        try
        {
            return MinioJson.Read<T>(json) ?? throw MinioErrors.BadBody("The body is null.");
        }
        catch (JsonException fault)
        {
            throw MinioErrors.BadBody($"The body is not the JSON of this call, at {fault.Path ?? "$"}.");
        }
    }
}
