using System.Net.Sockets;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Ambry.Host.Connections;

/// <summary>
/// Serves short reads of objects on the socket thread that received them, which saves a thread switch; see ADR 0032.
/// Other connections share that thread. A connection therefore gets it only after a quick read that did not wait, and
/// every other kind of request moves to the thread pool first. Thread safe.
/// </summary>
/// <param name="isAllowed">False when a read could block its thread.</param>
/// <param name="isClaimed">Whether code other than the gateway may get a request; null if there is none.</param>
internal sealed class InlineRequests(
    RequestDelegate next, Func<bool> isAllowed, TimeProvider time, Func<HttpRequest, bool>? isClaimed = null)
{
    /// <summary>The most requests that a turn has.</summary>
    internal const int TurnRequests = 64;

    /// <summary>
    /// A client that sends requests ahead never lets its socket run empty. It gives up the thread after this time. A
    /// much shorter turn would also end whenever the kernel runs another process during a request (ADR 0034).
    /// </summary>
    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(4);

    private static readonly TimeSpan RequestCostMin = Turn / TurnRequests;

    /// <summary>The time that this thread may still spend in a row on <see cref="_lastSocket"/>.</summary>
    [ThreadStatic]
    private static TimeSpan _turnLeft;

    [ThreadStatic]
    private static Socket? _lastSocket;

    public Task InvokeAsync(HttpContext context)
    {
        if (context.Features.Get<IConnectionSocketFeature>()?.Socket is not { } socket)
        {
            return next(context);
        }

        if (!ReferenceEquals(socket, _lastSocket))
        {
            (_lastSocket, _turnLeft) = (socket, Turn);
        }

        if (_turnLeft <= TimeSpan.Zero || !IsObjectRead(context) || isClaimed?.Invoke(context.Request) == true)
        {
            _turnLeft = Turn;
            SocketThreads.SetInline(socket, false);
            return Thread.CurrentThread.IsThreadPoolThread ? next(context) : MoveToPoolAsync(context);
        }

        long began = time.GetTimestamp();
        Task answer = next(context);
        TimeSpan took = time.GetElapsedTime(began);
        bool stays = answer.IsCompleted && took < Turn && isAllowed();
        _turnLeft = stays ? _turnLeft - (took > RequestCostMin ? took : RequestCostMin) : TimeSpan.Zero;
        SocketThreads.SetInline(socket, stays);
        return answer;
    }

    /// <summary>HTTP/2 is left out, because one of its connections carries many requests at once.</summary>
    private static bool IsObjectRead(HttpContext context) =>
        (HttpMethods.IsGet(context.Request.Method) || HttpMethods.IsHead(context.Request.Method))
        && HttpProtocol.IsHttp11(context.Request.Protocol)
        && context.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false }
        && NamesObject(context.Request.Path.Value);

    /// <summary>
    /// A path of two segments names an object whichever way the bucket is addressed. Listings, IAM and STS have fewer.
    /// </summary>
    private static bool NamesObject(ReadOnlySpan<char> path) => path.Trim('/').Contains('/');

    private async Task MoveToPoolAsync(HttpContext context)
    {
        await Task.Yield();
        await next(context);
    }
}
