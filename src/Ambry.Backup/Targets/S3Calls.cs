using System.Net;
using System.Security.Authentication;
using Ambry.Protocol;
using Ambry.S3.Client;

namespace Ambry.Backup.Targets;

/// <summary>Bounds and repeats the requests to an S3 target, and translates their faults. Thread safe.</summary>
internal sealed class S3Calls(string target, TimeProvider time)
{
    /// <summary>The longest time without progress. Socket buffers hide some seconds of a slow link.</summary>
    public static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(60);

    private const int AttemptsMax = 5;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(250);

    /// <param name="attempt">Must be safe to repeat. It restarts the source's timer whenever it makes progress.</param>
    public async Task<T> RunAsync<T>(
        string path, Func<CancellationTokenSource, CancellationToken, Task<T>> attempt, CancellationToken token)
    {
        for (int failures = 0, stalls = 0; ; failures++)
        {
            using var stall = new CancellationTokenSource(StallLimit, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(token, stall.Token);
            try
            {
                return await attempt(stall, either.Token);
            }
            catch (Exception fault) when (
                fault is S3ClientException or HttpRequestException or IOException or OperationCanceledException)
            {
                token.ThrowIfCancellationRequested();
                BackupException known = Explain(fault, path);
                stalls += fault is OperationCanceledException ? 1 : 0;
                if (known.Fault != BackupFault.Unavailable || failures + 1 == AttemptsMax || stalls == 2)
                {
                    throw known;
                }
            }

            await Task.Delay(Backoff.Doubled(FirstPause, StallLimit, failures), time, token);
        }
    }

    private static BackupFault Classify(S3ClientException refusal) => refusal switch
    {
        { Code: "NoSuchKey" or "NoSuchVersion" } => BackupFault.Missing,
        { Status: HttpStatusCode.NotFound } => BackupFault.NotFound,
        { Status: HttpStatusCode.InsufficientStorage }
            or { Code: "QuotaExceeded" or "XMinioAdminBucketQuotaExceeded" or "XMinioStorageFull" } => BackupFault.Full,

        // MinIO's answer when its disk fills during a PUT.
        { Code: "InternalError" } when refusal.Message.Contains("no space left on device", StringComparison.Ordinal) =>
            BackupFault.Full,
        { Status: HttpStatusCode.NotImplemented } => BackupFault.Refused,
        { Status: >= HttpStatusCode.InternalServerError or HttpStatusCode.TooManyRequests }
            or { Status: HttpStatusCode.RequestTimeout or HttpStatusCode.Conflict }
            or { Code: "RequestTimeout" or "BadDigest" or "XAmzContentChecksumMismatch" or "IncompleteBody" } =>
                BackupFault.Unavailable,
        _ => BackupFault.Refused,
    };

    private BackupException Explain(Exception fault, string path) => fault switch
    {
        S3ClientException refusal => Classify(refusal) switch
        {
            BackupFault.Missing => BackupException.Missing(path),
            BackupFault.Full => new(
                BackupFault.Full, $"{target} is full ({refusal.Code}). Free space, or forget old backups."),
            var kind => new(kind, $"{target} answered {refusal.Code} for {path}: {refusal.Message}"),
        },
        OperationCanceledException => new(BackupFault.Unavailable, $"{target} did not answer in time."),
        { InnerException: AuthenticationException tls } =>
            new(BackupFault.Refused, $"The TLS connection to {target} failed: {tls.GetBaseException().Message}"),
        _ => new(BackupFault.Unavailable, $"{target} cannot be reached: {fault.GetBaseException().Message}"),
    };
}
