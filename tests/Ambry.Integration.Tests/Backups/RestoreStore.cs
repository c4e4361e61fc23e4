using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Backups;

/// <summary>A running store with its root's client.</summary>
public sealed record RestoreStore(TestServer Server, AmazonS3Client S3)
{
    public Task<string> RunAsync(int exit, params string[] words) =>
        Programs.ControlAsync([.. words, "--admin", $"127.0.0.1:{Server.AdminPort}"]).ShouldExitAsync(exit);

    public Task<string> RestoreAsync(int exit, params string[] words) =>
        RunAsync(exit, ["backup", "restore", .. words]);

    public async Task CreateAsync(string bucket, bool isVersioned = false)
    {
        await S3.PutBucketAsync(bucket);
        if (isVersioned)
        {
            await S3.PutBucketVersioningAsync(
                new() { BucketName = bucket, VersioningConfig = new() { Status = "Enabled" } });
        }
    }

    public Task PublishAsync(string bucket) => S3.PutBucketPolicyAsync(bucket, $$"""
        {"Version":"2012-10-17","Statement":[
        {"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::{{bucket}}/*"}]}
        """);

    /// <summary>Returns the version's id.</summary>
    public async Task<string> PutAsync(string bucket, string key, string text, Action<PutObjectRequest>? change = null)
    {
        var request = new PutObjectRequest { BucketName = bucket, Key = key, ContentBody = text };
        change?.Invoke(request);
        return (await S3.PutObjectAsync(request)).VersionId;
    }

    /// <summary>Returns the content, or the code of the refusal.</summary>
    public async Task<string> ReadAsync(string bucket, string key, string? id = null, AmazonS3Client? caller = null)
    {
        try
        {
            using GetObjectResponse found = await (caller ?? S3).GetObjectAsync(bucket, key, id);
            using var reader = new StreamReader(found.ResponseStream);
            return await reader.ReadToEndAsync();
        }
        catch (AmazonS3Exception refusal)
        {
            return refusal.ErrorCode;
        }
    }

    public AmazonS3Client Connect(Amazon.Runtime.AWSCredentials keys) => new(keys, (AmazonS3Config)S3.Config);

    public async Task<string> ReadAsStrangerAsync(string bucket, string key)
    {
        using AmazonS3Client stranger = Connect(new Amazon.Runtime.AnonymousAWSCredentials());
        return await ReadAsync(bucket, key, caller: stranger);
    }
}
