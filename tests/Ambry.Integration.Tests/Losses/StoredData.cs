using System.Net;
using System.Text;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Identity.Accounts;
using Ambry.Identity.Secrets;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Losses;

/// <summary>The objects and access keys that a store has acknowledged, and so must still have.</summary>
internal sealed class StoredData
{
    public const string Bucket = "kept";

    private readonly Dictionary<string, int> _sizes = [];
    private readonly List<CredentialRecord> _keys = [];

    /// <summary>Stores an object that is plain, one that is encrypted, and an access key.</summary>
    public async Task AddAsync(TestNode node)
    {
        using AmazonS3Client s3 = node.Connect();
        if (_sizes.Count == 0)
        {
            await RetryAsync(() => s3.PutBucketAsync(Bucket));
        }

        await PutAsync(node, $"plain-{_sizes.Count}", 1000);
        await PutAsync(node, $"encrypted-{_sizes.Count}", 1000, ServerSideEncryptionMethod.AES256);
        var service = new CredentialService(node.Node.MetadataStore.Settings!, node.Node.Seal, TimeProvider.System);
        await RetryAsync(async () => _keys.Add(
            (await service.CreateAsync(new NewCredential(null, null), default)).Record ?? throw new IOException()));
    }

    public async Task PutAsync(TestNode node, string key, int size, ServerSideEncryptionMethod? encryption = null)
    {
        using AmazonS3Client s3 = node.Connect();
        await RetryAsync(() => s3.PutObjectAsync(new PutObjectRequest
        {
            BucketName = Bucket,
            Key = key,
            InputStream = new MemoryStream(ContentOf(key, size)),
            ServerSideEncryptionMethod = encryption,
        }));
        _sizes[key] = size;
    }

    public async Task DeleteAsync(TestNode node, string key)
    {
        using AmazonS3Client s3 = node.Connect();
        await s3.DeleteObjectAsync(Bucket, key);
        _sizes.Remove(key);
    }

    /// <summary>Seals all secrets with the first key of the node's ring, like `ambryctl credential seal`.</summary>
    public static Task SealAsync(TestNode node) => RetryAsync(async () =>
    {
        var sealing = new SecretSealing(node.Node.MetadataStore.Settings!, node.Node.Seal);
        if ((await sealing.RunAsync(default)).Fault is { } fault)
        {
            throw new IOException(fault);
        }
    });

    /// <summary>Reads every object, with the oldest and the newest access key in turn.</summary>
    public async Task ShouldReadBackAsync(TestNode node)
    {
        await RetryAsync(async () =>
            await node.Node.Secrets.Accounts!.RefreshAsync(node.Node.MetadataStore.Settings!, names: null, default));
        using AmazonS3Client oldest = node.Connect(_keys[0].AccessKey, _keys[0].SecretKey);
        using AmazonS3Client newest = node.Connect(_keys[^1].AccessKey, _keys[^1].SecretKey);
        foreach ((int turn, (string key, int size)) in _sizes.Index())
        {
            await RetryAsync(async () =>
            {
                using GetObjectResponse found = await (turn % 2 == 0 ? oldest : newest).GetObjectAsync(Bucket, key);
                using var content = new MemoryStream();
                await found.ResponseStream.CopyToAsync(content);
                content.ToArray().AsSpan().SequenceEqual(ContentOf(key, size)).ShouldBeTrue(key);
            });
        }
    }

    /// <summary>Mostly zeros, which a <see cref="FolderImage"/> skips.</summary>
    private static byte[] ContentOf(string key, int size)
    {
        byte[] content = new byte[size];
        Encoding.UTF8.GetBytes(key, content);
        Encoding.UTF8.GetBytes(key, content.AsSpan(size - key.Length));
        return content;
    }

    /// <summary>Repeats a call that meets an election.</summary>
    private static Task RetryAsync(Func<Task> call) => Poll.UntilAsync(
        async () =>
        {
            try
            {
                await call();
                return true;
            }
            catch (Exception busy)
                when (busy is IOException or AmazonS3Exception { StatusCode: HttpStatusCode.ServiceUnavailable })
            {
                return false;
            }
        },
        TestNode.Limit,
        "the store stays unavailable");
}
