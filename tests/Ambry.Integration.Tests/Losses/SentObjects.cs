using System.Collections.Concurrent;
using System.Text;
using Amazon.S3;
using Amazon.S3.Model;

namespace Ambry.Integration.Tests.Losses;

/// <summary>One version as its client sent it.</summary>
/// <param name="Mark">Its user metadata and its tag, which no other upload has.</param>
internal sealed record SentObject(string Bucket, string Key, string Version, string Mark, byte[] Content, bool IsCopy)
{
    public string Name => $"{Bucket}/{Key}";
}

/// <summary>A record of what a client sent, which judges a copy of the store. Puts may run concurrently.</summary>
internal sealed class SentObjects(IAmazonS3 s3)
{
    public const string Plain = "plain";
    public const string Versioned = "versioned";

    private const int ChunkBytes = 4 << 20;

    private readonly ConcurrentQueue<SentObject> _all = [];
    private readonly ConcurrentDictionary<(string Name, string Version), SentObject> _standing = [];
    private Dictionary<(string Name, string Version), SentObject> _atStart = [];

    /// <summary>The versions that have stood unchanged since <see cref="BeginCopy"/>.</summary>
    public List<SentObject> Unchanged => [.. _atStart.Values.Where(
        sent => ReferenceEquals(_standing.GetValueOrDefault((sent.Name, sent.Version)), sent))];

    /// <summary>Searches raw files for the bytes of an object's records.</summary>
    public static bool IsIn(List<byte[]> files, SentObject sent) =>
        sent.Content.Chunk(ChunkBytes).Append(Encoding.UTF8.GetBytes(sent.Mark))
            .All(piece => files.Exists(file => file.AsSpan().IndexOf(piece) >= 0));

    public async Task CreateBucketsAsync()
    {
        await s3.PutBucketAsync(Plain);
        await s3.PutBucketAsync(Versioned);
        await s3.PutBucketVersioningAsync(
            new() { BucketName = Versioned, VersioningConfig = new() { Status = VersionStatus.Enabled } });
    }

    public void BeginCopy() => _atStart = _standing.ToDictionary();

    public async Task PutAsync(string bucket, string key, int size, int seed)
    {
        byte[] content = new byte[size];
        new Random(seed).NextBytes(content);
        string mark = FormattableString.Invariant($"mark-{seed}-end");
        var put = new PutObjectRequest
        {
            BucketName = bucket,
            Key = key,
            InputStream = new MemoryStream(content),
            TagSet = [new() { Key = "mark", Value = mark }],
            UseChunkEncoding = false,
        };
        put.Metadata["mark"] = mark;
        Add(new(bucket, key, (await s3.PutObjectAsync(put)).VersionId ?? "null", mark, content, IsCopy: false));
    }

    public async Task CopyAsync(string from, string to)
    {
        await s3.CopyObjectAsync(Plain, from, Plain, to);
        Add(_standing[($"{Plain}/{from}", "null")] with { Key = to, IsCopy = true });
    }

    public async Task DeleteAsync(string key)
    {
        await s3.DeleteObjectAsync(Plain, key);
        _standing.TryRemove(($"{Plain}/{key}", "null"), out _);
    }

    /// <summary>Reads every listed version. Its bytes must be those of an upload to its key.</summary>
    /// <returns>The readable versions with their tags, and the others as the salvage names them.</returns>
    public async Task<(List<(SentObject Sent, string Version, string? Tag)> Read, List<string> Failed)> ReadAllAsync(
        IAmazonS3 copy)
    {
        ConcurrentQueue<(SentObject, string, string?)> read = [];
        ConcurrentQueue<string> failed = [];
        foreach (string bucket in (string[])[Plain, Versioned])
        {
            ListVersionsResponse listed = await copy.ListVersionsAsync(bucket);
            (listed.IsTruncated == true).ShouldBeFalse();
            await Parallel.ForEachAsync(listed.Versions ?? [], async (version, token) =>
            {
                if (await TryReadAsync(copy, bucket, version) is not var (content, mark))
                {
                    failed.Enqueue($"missing {bucket}/{version.Key} version {version.VersionId}");
                    return;
                }

                SentObject sent = _all.Where(one => (one.Bucket, one.Key, one.Mark) == (bucket, version.Key, mark))
                    .ShouldHaveSingleItem(version.Key);
                content.AsSpan().SequenceEqual(sent.Content).ShouldBeTrue($"{sent.Name} has wrong bytes");
                var tags = await copy.GetObjectTaggingAsync(
                    new() { BucketName = bucket, Key = version.Key, VersionId = version.VersionId }, token);
                read.Enqueue((sent, version.VersionId, tags.Tagging?.SingleOrDefault()?.Value));
            });
        }

        return ([.. read], [.. failed]);
    }

    private static async Task<(byte[] Content, string Mark)?> TryReadAsync(
        IAmazonS3 copy, string bucket, S3ObjectVersion version)
    {
        try
        {
            using GetObjectResponse found = await copy.GetObjectAsync(bucket, version.Key, version.VersionId);
            using var content = new MemoryStream();
            await found.ResponseStream.CopyToAsync(content);
            return (content.ToArray(), found.Metadata["mark"]);
        }
        catch (Exception fault) when (fault is AmazonS3Exception or IOException)
        {
            return null;
        }
    }

    private void Add(SentObject sent)
    {
        _all.Enqueue(sent);
        _standing[(sent.Name, sent.Version)] = sent;
    }
}
