using System.Net;
using System.Net.Sockets;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Testing.Linearizability;

namespace Ambry.SystemTests.Cluster;

/// <summary>
/// Objects of a bucket as names with values. 503 and broken connections leave an outcome open; every other error is a
/// fault. Thread safe.
/// </summary>
internal sealed class S3RegisterStore(AmazonS3Client s3, string bucket) : IRegisterStore
{
    public async Task<RegisterAnswer> ReadAsync(string name)
    {
        try
        {
            using var response = await s3.GetObjectAsync(bucket, name);
            using var reader = new StreamReader(response.ResponseStream);
            return new RegisterAnswer(RegisterOutcome.Done, await reader.ReadToEndAsync());
        }
        catch (AmazonS3Exception fault) when (fault.StatusCode == HttpStatusCode.NotFound)
        {
            return new RegisterAnswer(RegisterOutcome.Done);
        }
        catch (Exception fault)
        {
            return new RegisterAnswer(RegisterOutcome.Open, Fault: FaultOf($"GET {name}", fault));
        }
    }

    public Task<RegisterAnswer> WriteAsync(string name, string value, string? ifMatch, bool ifAbsent) => ChangeAsync(
        $"PUT {name}",
        ifMatch is not null,
        () => s3.PutObjectAsync(new PutObjectRequest
        {
            BucketName = bucket,
            Key = name,
            ContentBody = value,
            IfNoneMatch = ifAbsent ? "*" : null,
            IfMatch = ifMatch,
        }));

    public Task<RegisterAnswer> DeleteAsync(string name) =>
        ChangeAsync($"DELETE {name}", isMatched: false, () => s3.DeleteObjectAsync(bucket, name));

    public async Task<RegisterListing> ListAsync(string prefix)
    {
        try
        {
            var page = await s3.ListObjectsV2Async(new ListObjectsV2Request { BucketName = bucket, Prefix = prefix });
            return new RegisterListing((page.S3Objects ?? []).ToDictionary(item => item.Key, item => item.ETag));
        }
        catch (Exception fault)
        {
            return new RegisterListing(null, FaultOf("LIST", fault));
        }
    }

    private static async Task<RegisterAnswer> ChangeAsync(string what, bool isMatched, Func<Task> change)
    {
        try
        {
            await change();
            return new RegisterAnswer(RegisterOutcome.Done);
        }
        catch (AmazonS3Exception fault) when (fault.StatusCode == HttpStatusCode.PreconditionFailed
            || (isMatched && fault.StatusCode == HttpStatusCode.NotFound))
        {
            return new RegisterAnswer(RegisterOutcome.Refused);
        }
        catch (Exception fault)
        {
            return new RegisterAnswer(RegisterOutcome.Open, Fault: FaultOf(what, fault));
        }
    }

    private static string? FaultOf(string what, Exception fault)
    {
        bool isAllowed = fault is AmazonServiceException { StatusCode: HttpStatusCode.ServiceUnavailable }
            or HttpRequestException or TaskCanceledException or IOException or SocketException
            || fault is AmazonServiceException { InnerException: HttpRequestException or IOException };
        return isAllowed ? null : $"{what}: {fault.GetType().Name} {fault.Message}";
    }
}
