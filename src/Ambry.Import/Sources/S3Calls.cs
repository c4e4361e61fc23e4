using System.Net;
using System.Xml.Linq;
using Ambry.S3.Client;
using Polly;
using Polly.Timeout;

namespace Ambry.Import.Sources;

/// <summary>
/// Repeats the requests to a source while it is away or throttles. A lasting outage and refused keys are a
/// <see cref="SourceException"/>; any other refusal stays an <see cref="S3ClientException"/>. Thread safe.
/// </summary>
/// <param name="isPatient">False if a client waits for the answer.</param>
internal sealed class S3Calls(S3Client client, bool isPatient, TimeProvider time)
{
    private const int RoundsMax = 3;

    private static readonly string[] KeyFaults =
    [
        "ExpiredToken", "InvalidAccessKeyId", "InvalidToken", "InvalidTokenId", "RequestTimeTooSkewed",
        "SignatureDoesNotMatch", "TokenRefreshRequired",
    ];

    private readonly ResiliencePipeline _whole = Create(isPatient ? Retries.Patient : Retries.Few, isPatient, time);
    private readonly ResiliencePipeline _brief = Create(isPatient ? Retries.Some : Retries.Few, isPatient, time);

    public S3Client Client => client;

    public TimeProvider Time => time;

    /// <summary>For a response's headers, and for each read of its body.</summary>
    public TimeSpan SilenceMax => SilenceOf(isPatient);

    public static bool IsTransient(Exception fault) => fault switch
    {
        S3ClientException refusal => refusal.Code is "RequestTimeout" or "SlowDown"
            || (int)refusal.Status is 408 or 429 or (>= 500 and not 501),
        SourceException => false,
        _ => fault is HttpRequestException or IOException or TimeoutRejectedException
            or OperationCanceledException { InnerException: TimeoutException },
    };

    /// <summary>Whether the source lacks the operation.</summary>
    public static bool IsUnsupported(S3ClientException refusal) =>
        refusal.Status is HttpStatusCode.NotImplemented or HttpStatusCode.MethodNotAllowed;

    public static string Describe(S3ClientException refusal) => refusal.Status == HttpStatusCode.MovedPermanently
        ? $"it is in the region {refusal.Region}; import it from the address of that region"
        : $"the source answers {refusal.Code}: {refusal.Message.TrimEnd('.')}";

    public Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken token) =>
        RunAsync(_whole, call, token);

    /// <summary>For a request about one object, which may fail for ever although the source is up.</summary>
    public Task<T> RunOnObjectAsync<T>(string bucket, Func<CancellationToken, Task<T>> call, CancellationToken token) =>
        RunWhileUpAsync(_brief, bucket, call, token);

    /// <summary>Like <see cref="RunOnObjectAsync"/>, for a call that may take long.</summary>
    public Task RunLongAsync(string bucket, Func<S3Client, CancellationToken, Task> call, CancellationToken token) =>
        RunWhileUpAsync(
            Retries.Create(Retries.Few, IsTransient, time).AddTimeout(TimeSpan.FromMinutes(30)).Build(),
            bucket,
            async stop =>
            {
                await call(client, stop);
                return true;
            },
            token);

    public Task<XElement> ReadAsync(ClientRequest request, CancellationToken token) =>
        RunAsync(stop => client.ReadDocumentAsync(request, stop), token);

    private static TimeSpan SilenceOf(bool isPatient) => TimeSpan.FromSeconds(isPatient ? 120 : 8);

    private static ResiliencePipeline Create(int retries, bool isPatient, TimeProvider time) =>
        Retries.Create(retries, IsTransient, time).AddTimeout(SilenceOf(isPatient)).Build();

    private static async Task<T> RunAsync<T>(
        ResiliencePipeline pipeline, Func<CancellationToken, Task<T>> call, CancellationToken token)
    {
        try
        {
            return await pipeline.ExecuteAsync(async stop => await call(stop), token);
        }
        catch (S3ClientException refusal) when (KeyFaults.Contains(refusal.Code))
        {
            throw new SourceException(
                SourceFault.Unavailable, $"{Describe(refusal)}; start the import again with valid keys");
        }
        catch (Exception fault) when (IsTransient(fault))
        {
            throw new SourceException(
                SourceFault.Unavailable,
                fault is S3ClientException refusal ? Describe(refusal)
                : fault is TimeoutRejectedException ? "the source does not answer in time"
                : $"the source cannot be reached: {fault.GetBaseException().Message.TrimEnd('.')}");
        }
    }

    /// <summary>
    /// A lasting fault of one call looks like an outage, so a listing of the bucket tells them apart.
    /// </summary>
    private async Task<T> RunWhileUpAsync<T>(
        ResiliencePipeline pipeline, string bucket, Func<CancellationToken, Task<T>> call, CancellationToken token)
    {
        for (int round = 1; ; round++)
        {
            try
            {
                return await RunAsync(pipeline, call, token);
            }
            catch (SourceException fault) when (isPatient && fault.Fault == SourceFault.Unavailable)
            {
                await ReadAsync(new(HttpMethod.Get, bucket) { Query = [("list-type", "2"), ("max-keys", "1")] }, token);
                if (round == RoundsMax)
                {
                    throw SourceException.Refused(fault.Message);
                }
            }
        }
    }
}
