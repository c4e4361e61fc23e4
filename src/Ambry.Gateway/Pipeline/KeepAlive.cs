using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// Keeps the connection of a long operation open: after a delay it sends 200 and then white space, so that proxies do
/// not close it as idle. The result or error document follows when the work is done; SDKs check these responses for
/// errors. A faster operation gets its normal status. Stateless.
/// </summary>
internal static class KeepAlive
{
    /// <summary>Well below the idle timeout of common proxies, which is 50 or 60 seconds.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    public static async Task<T> WaitAsync<T>(S3Call call, TimeProvider time, Task<T> work)
    {
        while (await IsLeftWaitingAsync(call, time, work))
        {
            try
            {
                await SendAsync(call);
            }
            catch (Exception gone) when (RequestFaults.IsClientGone(gone, call.Http))
            {
                // Still wait for the running operation.
                break;
            }
        }

        return await work;
    }

    private static async Task<bool> IsLeftWaitingAsync(S3Call call, TimeProvider time, Task work)
    {
        if (work.IsCompleted)
        {
            return false;
        }

        using var waited = CancellationTokenSource.CreateLinkedTokenSource(call.Aborted);
        await Task.WhenAny(work, Task.Delay(Interval, time, waited.Token));
        var isClientGone = call.Aborted.IsCancellationRequested;
        await waited.CancelAsync();
        return !work.IsCompleted && !isClientGone;
    }

    private static async Task SendAsync(S3Call call)
    {
        var response = call.Http.Response;
        if (!call.IsKeptAlive)
        {
            call.IsKeptAlive = true;
            response.StatusCode = StatusCodes.Status200OK;
            response.ContentType = ResponseDocuments.ContentType;
            await response.BodyWriter.WriteAsync(XmlOutput.Declaration, call.Aborted);
            call.BytesSent += XmlOutput.Declaration.Length;
        }

        await response.BodyWriter.WriteAsync(" "u8.ToArray(), call.Aborted);
        call.BytesSent++;
    }
}
