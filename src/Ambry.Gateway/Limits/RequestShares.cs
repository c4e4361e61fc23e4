using Ambry.Access;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Requests;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Limits;

/// <summary>
/// Bounds what the running requests of each caller hold outside the router: documents, socket buffers, places in the
/// router's queues, and calls of IAM and the console. A request beyond its caller's share waits, and then gets
/// SlowDown. The root's requests are not counted. Thread safe.
/// </summary>
internal sealed class RequestShares(GatewayOptions options, GatewayMetrics metrics, TimeProvider time)
{
    /// <summary>No larger than the buffers that every connection has.</summary>
    private const int SmallBytes = 16 * 1024;

    /// <summary>A key of the greatest length, in the store's page and in the document.</summary>
    private const int ListedKeyBytes = 2 * 1024;

    /// <summary>A page of the feed as records, as events, and in the socket's buffer.</summary>
    private const int PageBytes = 4 * 1024 * 1024;
    private const int DocumentBytes = 64 * 1024;
    private const int DirectDownloadBytes = 32 * 1024;
    private const int BufferedDownloadBytes = 112 * 1024;

    /// <summary>As long as a request waits for the router's memory.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(21);

    private readonly FairShares _memory = new(options.RequestBytesMax);
    private readonly FairShares _waiting = new(options.RequestBytesMax / 4);
    private readonly FairShares _pages = new(options.RequestBytesMax / PageBytes);
    private readonly FairShares _uploads = new(options.UploadsMax);
    private readonly FairShares _calls = new(8L * options.CallsOfCallerMax) { CallerMax = options.CallsOfCallerMax };

    /// <summary>An idle connection keeps the strings of its last request, so a long one ends it.</summary>
    public void CloseIfLong(HttpContext http, S3Request head)
    {
        if (LengthOf(head) > options.RequestBytesMax / 8192 && HttpProtocol.IsHttp11(http.Request.Protocol))
        {
            http.Response.OnStarting(
                static response =>
                {
                    ((HttpResponse)response).Headers.Connection = "close";
                    return Task.CompletedTask;
                },
                http.Response);
        }
    }

    /// <summary>Reserves for an authenticated request of S3. A download reserves once its length is known.</summary>
    public async ValueTask AdmitAsync(S3Call call)
    {
        if (call.Operation.Kind is S3OperationKind.GetObject or S3OperationKind.HeadObject
            or S3OperationKind.ListenNotification or S3OperationKind.ListenBucketNotification || IsRoot(call))
        {
            return;
        }

        var isUpload = call.IsUpload || call.Operation.Kind == S3OperationKind.UploadPartCopy;
        call.Place = isUpload ? await TakeAsync(_uploads, call, IdOf(call), 1) : null;
        var bytes = HeadBytesOf(call) + (isUpload ? 0 : BodyBytesOf(call.Http, options.CompleteDocumentBytesMax));
        call.Memory = await TakeAsync(_memory, call, IdOf(call), bytes + AnswerBytesOf(call));
    }

    public async ValueTask AdmitDownloadAsync(S3Call call, long length)
    {
        if (length > SmallBytes && call.Memory is null && !IsRoot(call))
        {
            var isDirect = call.Http.Features.Get<IDirectOutput>() is not null
                && call.Rates?.LimitsBytes(isUpload: false) != true;
            var bytes = Math.Min(length, isDirect ? DirectDownloadBytes : BufferedDownloadBytes);
            call.Memory = await TakeAsync(_memory, call, IdOf(call), HeadBytesOf(call) + bytes);
        }
    }

    /// <summary>Enlarges the reservation of a request that works on many objects or unpacks one.</summary>
    public async ValueTask AdmitWorkAsync(S3Call call, long bytes)
    {
        if (!IsRoot(call))
        {
            // Requests that waited with their first reservations would block each other.
            call.Memory?.Dispose();
            call.Memory = await TakeAsync(_memory, call, IdOf(call), HeadBytesOf(call) + AnswerBytesOf(call) + bytes);
        }
    }

    /// <summary>Reserves for a body that is read before its signature can be checked.</summary>
    public async ValueTask AdmitBodyAsync(S3Call call, int lengthMax)
    {
        if (!(call.Http.Request.ContentLength <= SmallBytes) && BodyBytesOf(call.Http, lengthMax) is > 0 and var bytes)
        {
            call.Memory = await TakeAsync(_memory, call, IdOf(call), bytes);
        }
    }

    /// <summary>Takes a place for a call of IAM, STS, MinIO's admin API or the console.</summary>
    public async ValueTask AdmitCallAsync(S3Call call, Principal who) =>
        call.Place ??= await TakeAsync(_calls, call, CallerId.Of(who), 1);

    /// <summary>A stream that is behind waits its turn for each page, because it cannot be refused any more.</summary>
    public Func<Task<IDisposable>>? FindPageReservation(S3Call call) => IsRoot(call) ? null : async () =>
        await _pages.TakeAsync(IdOf(call), 1, call.Aborted) ?? throw new OperationCanceledException();

    /// <summary>Replaces the estimate of a response by its length.</summary>
    public static void NoteAnswer(S3Call call, int length) =>
        call.Memory?.Resize(HeadBytesOf(call) + length + (3 * (call.IsUpload ? 0 : call.Body?.Position ?? 0)));

    private static bool IsRoot(S3Call call) => CallerId.Of(call.Caller).IsRoot;

    private static int LengthOf(S3Request head)
    {
        var length = head.Target.Length;
        foreach (var (name, value) in head.Headers.AsSpan())
        {
            length += 16 + name.Length + value.Length;
        }

        return length;
    }

    /// <summary>The server and the gateway each hold the head as UTF-16, raw and parsed.</summary>
    private static long HeadBytesOf(S3Call call) =>
        4096 + (6L * LengthOf(call.Request)) + (call.KnownAuthentication?.Credential?.Measure() ?? 0);

    /// <summary>A document's buffer grows by doubling, and is then copied.</summary>
    private static long BodyBytesOf(HttpContext http, int lengthMax) => UnreadBody.CanHaveBody(http)
        ? (2 * SmallBytes) + (3 * Math.Min(http.Request.ContentLength ?? lengthMax, lengthMax))
        : 0;

    private static long AnswerBytesOf(S3Call call) => call.Operation.Kind switch
    {
        S3OperationKind.ListObjects or S3OperationKind.ListObjectsV2 or S3OperationKind.ListObjectVersions
            when int.TryParse(call.Parameter("max-keys"), out var count) => Math.Clamp(count, 1, 1000) * ListedKeyBytes,
        S3OperationKind.ListObjects or S3OperationKind.ListObjectsV2 or S3OperationKind.ListObjectVersions
            or S3OperationKind.ListMultipartUploads or S3OperationKind.ListBuckets => 1000 * ListedKeyBytes,
        _ => call.Request.Method == "GET" ? DocumentBytes : 0,
    };

    /// <summary>Without a signature, each address is a caller, and all of them are one account.</summary>
    private CallerId IdOf(S3Call call) => call.KnownAuthentication?.Credential is { } key
        ? CallerId.Of(key.Principal)
        : new CallerId("", $"{call.FindOrigin(options).Address}");

    private ValueTask<FairShares.Share> TakeAsync(FairShares pool, S3Call call, CallerId who, long amount) =>
        pool.TryTake(who, amount) is { } share ? new(share) : WaitAsync(pool, call, who, amount);

    private async ValueTask<FairShares.Share> WaitAsync(FairShares pool, S3Call call, CallerId who, long amount)
    {
        var receivedBytes = UnreadBody.CanHaveBody(call.Http) ? call.Http.Request.ContentLength ?? SmallBytes : 0;
        using var place = _waiting.TryTake(who, HeadBytesOf(call) + Math.Min(receivedBytes, SmallBytes));
        using var limit = new CancellationTokenSource(WaitMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, call.Aborted);
        if (place is not null && await pool.TakeAsync(who, amount, either.Token) is { } share)
        {
            return share;
        }

        call.Aborted.ThrowIfCancellationRequested();
        metrics.Throttled(pool == _memory ? "memory" : pool == _uploads ? "uploads" : "calls");
        throw new S3Exception(S3Errors.SlowDown, "Too many requests of this caller are running.");
    }
}
