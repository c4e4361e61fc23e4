using Minio;
using Minio.DataModel.Args;
using Minio.DataModel.Tags;
using Minio.Exceptions;
using Shouldly;

namespace Ambry.Compat.DotNet;

/// <summary>MinIO's SDK for .NET with its defaults. The checks run in their order, on one bucket.</summary>
internal sealed class MinioChecks(string endpoint)
{
    private const string Bucket = "minio-dotnet";
    private const string Key = "a b+é";

    private readonly IMinioClient _s3 = new MinioClient().WithEndpoint(new Uri(endpoint)).WithCredentials(
        Environment.GetEnvironmentVariable("AWS_ACCESS_KEY_ID"),
        Environment.GetEnvironmentVariable("AWS_SECRET_ACCESS_KEY")).Build();

    public IEnumerable<(string Name, Func<Task> Check)> All() =>
    [
        (".NET makes a versioned bucket", MakeBucketAsync),
        (".NET uploads in parts", () => RoundTripAsync("large", 20 << 20)),
        (".NET uploads in one piece", () => RoundTripAsync(Key, 1000)),
        (".NET tags and copies", CopyAsync),
        (".NET presigns", PresignAsync),
        (".NET removes all versions and the bucket", RemoveAsync),
    ];

    private async Task MakeBucketAsync()
    {
        await _s3.MakeBucketAsync(new MakeBucketArgs().WithBucket(Bucket));
        await _s3.SetVersioningAsync(new SetVersioningArgs().WithBucket(Bucket).WithVersioningEnabled());
        (await _s3.GetVersioningAsync(new GetVersioningArgs().WithBucket(Bucket))).Status.ShouldBe("Enabled");
        await Should.ThrowAsync<ObjectNotFoundException>(
            _s3.StatObjectAsync(new StatObjectArgs().WithBucket(Bucket).WithObject(Key)));
    }

    private async Task RoundTripAsync(string key, int size)
    {
        byte[] content = new byte[size];
        new Random(size).NextBytes(content);
        await _s3.PutObjectAsync(new PutObjectArgs().WithBucket(Bucket).WithObject(key)
            .WithStreamData(new MemoryStream(content)).WithObjectSize(size));

        using var read = new MemoryStream();
        await _s3.GetObjectAsync(new GetObjectArgs().WithBucket(Bucket).WithObject(key)
            .WithCallbackStream((stream, token) => stream.CopyToAsync(read, token)));
        read.ToArray().AsSpan().SequenceEqual(content).ShouldBeTrue();
    }

    private async Task CopyAsync()
    {
        await _s3.SetObjectTagsAsync(new SetObjectTagsArgs().WithBucket(Bucket).WithObject(Key)
            .WithTagging(Tagging.GetObjectTags(new Dictionary<string, string> { ["team"] = "a" })));
        await _s3.CopyObjectAsync(new CopyObjectArgs().WithBucket(Bucket).WithObject("copy")
            .WithCopyObjectSource(new CopySourceObjectArgs().WithBucket(Bucket).WithObject(Key)));

        (await _s3.GetObjectTagsAsync(new GetObjectTagsArgs().WithBucket(Bucket).WithObject("copy")))
            .Tags["team"].ShouldBe("a");
    }

    private async Task PresignAsync()
    {
        string put = await _s3.PresignedPutObjectAsync(
            new PresignedPutObjectArgs().WithBucket(Bucket).WithObject(Key).WithExpiry(600));
        string get = await _s3.PresignedGetObjectAsync(
            new PresignedGetObjectArgs().WithBucket(Bucket).WithObject(Key).WithExpiry(600));

        using var http = new HttpClient();
        (await http.PutAsync(put, new StringContent("by a link"))).EnsureSuccessStatusCode();
        (await http.GetStringAsync(get)).ShouldBe("by a link");
    }

    private async Task RemoveAsync()
    {
        var versions = await _s3.ListObjectsEnumAsync(
            new ListObjectsArgs().WithBucket(Bucket).WithRecursive(true).WithVersions(true)).ToListAsync();
        versions.Select(one => one.Key).ShouldBe([Key, Key, "copy", "large"]);
        await _s3.RemoveObjectsAsync(new RemoveObjectsArgs().WithBucket(Bucket)
            .WithObjectsVersions(versions.ConvertAll(one => Tuple.Create(one.Key, one.VersionId))));
        await _s3.RemoveBucketAsync(new RemoveBucketArgs().WithBucket(Bucket));

        (await _s3.BucketExistsAsync(new BucketExistsArgs().WithBucket(Bucket))).ShouldBeFalse();
    }
}
