using Ambry.Gateway.InProcess;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Auth;
using Ambry.S3.Errors;

namespace Ambry.Gateway.Minio;

/// <summary>
/// Authorizes each object of one request as if the client had sent a request for it now, with the same signature and
/// connection. So a revoked key or a new policy also stops a long request. Thread safe.
/// </summary>
/// <param name="refresh">See <see cref="S3Gateway.RefreshAsync"/>.</param>
internal sealed class ItemCalls(
    S3Call parent,
    InProcessCalls calls,
    Func<S3Credential, CancellationToken, ValueTask<S3Credential?>> refresh,
    GatewayOptions options)
{
    /// <summary>Enough to share group commits, few enough to leave room for other requests.</summary>
    public const int ConcurrencyMax = 16;

    private readonly ClientOrigin _origin = parent.FindOrigin(options);

    /// <summary>Guards the request's HTTP context.</summary>
    private readonly Lock _gate = new();

    public async Task<InProcessCall> AuthorizeAsync(CallArguments arguments)
    {
        var caller = parent.Authentication.Credential is not { } key ? parent.Caller
            : (await refresh(key, parent.Aborted))?.Principal ?? throw new S3Exception(S3Errors.InvalidAccessKeyId);
        var who = new Requester(caller, _origin)
        {
            FindTransportKey = FindTransportKey,
            Signature = parent.Authentication.For(caller),
        };
        var item = await calls.AuthorizeAsync(who, arguments, parent.Aborted);
        return item.Bucket == parent.Bucket ? item : throw new S3Exception(S3Errors.NoSuchBucket);
    }

    /// <summary>Counts a change as a request for the rate limits, runs it, and records it in the access log.</summary>
    /// <param name="change">Returns the id of the version that it wrote or removed.</param>
    public async Task ChangeAsync(InProcessCall item, Func<Task<string?>> change)
    {
        await (parent.Rates?.WaitAsync(parent.Aborted) ?? default);
        try
        {
            Record(item, await change(), error: null);
        }
        catch (Exception fault) when (fault is S3Exception or IOException or OperationCanceledException)
        {
            Record(item, item.VersionId, (fault as S3Exception)?.Error ?? S3Errors.ServiceUnavailable);
            throw;
        }
    }

    public Task ForEachAsync<T>(IEnumerable<T> items, Func<T, Task> run) => Parallel.ForEachAsync(
        items,
        new ParallelOptions { MaxDegreeOfParallelism = ConcurrencyMax, CancellationToken = parent.Aborted },
        async (item, _) => await run(item));

    private void Record(InProcessCall item, string? versionId, S3Error? error)
    {
        lock (_gate)
        {
            parent.Recorder?.NoteItem(parent, item, versionId, error);
        }
    }

    private string? FindTransportKey(string name)
    {
        lock (_gate)
        {
            return parent.FindTransportKey(name);
        }
    }
}
