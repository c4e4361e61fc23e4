using Ambry.Metadata;
using Ambry.Protocol;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata;

public abstract partial class MetadataStoreBehaviour
{
    [Fact]
    public async Task A_copied_blob_lives_until_its_last_name_is_gone()
    {
        var source = await CommitAsync("source");
        await CopyAsync("source", "copy");
        await Store.DeleteObjectAsync(Bucket, MetadataSamples.Key("source"), default, Token);
        (await CollectGarbageAsync()).ShouldBeEmpty();

        await Store.DeleteObjectAsync(Bucket, MetadataSamples.Key("copy"), default, Token);

        (await CollectGarbageAsync()).ShouldBe([source.Blob.Id]);
    }

    [Fact]
    public async Task A_holder_is_added_only_while_the_source_holds_the_blob()
    {
        var source = await CommitAsync("source");
        var key = MetadataSamples.Key("source");
        var referenceId = _samples.Id();
        (await Store.AddReferenceAsync(Bucket, key, source, referenceId, Token)).ShouldBe(MetadataError.None);
        (await Store.AddReferenceAsync(Bucket, key, source, referenceId, Token)).ShouldBe(MetadataError.None);
        var release = new ReferenceRelease(
            source.Blob.Id, new OwningKey(Bucket, key, source.ReferenceId), referenceId);
        (await Store.ReleaseReferenceAsync(release, Token)).ShouldBe(MetadataError.None);
        (await Store.ReleaseReferenceAsync(release, Token)).ShouldBe(MetadataError.None);
        (await CollectGarbageAsync()).ShouldBeEmpty();

        await CommitAsync("source");

        (await CollectGarbageAsync()).ShouldBe([source.Blob.Id]);
        (await Store.AddReferenceAsync(Bucket, key, source, referenceId, Token)).ShouldBe(MetadataError.NoSuchKey);
    }

    [Fact]
    public async Task A_name_copied_onto_itself_keeps_its_blob()
    {
        var first = await CommitAsync("k");
        await CopyAsync("k", "k");
        await CopyAsync("k", "k");
        (await CollectGarbageAsync()).ShouldBeEmpty();
        (await FindAsync("k")).Version!.Blob.Id.ShouldBe(first.Blob.Id);

        await CommitAsync("k");

        (await CollectGarbageAsync()).ShouldBe([first.Blob.Id]);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Every_blob_is_either_reachable_or_deleted_once(int seed)
    {
        var random = new Random(seed);
        var committed = new HashSet<BlobId>();
        var deleted = new List<BlobId>();
        for (int step = 0; step < RandomSteps; step++)
        {
            string name = $"n{random.Next(8)}";
            switch (random.Next(6))
            {
                case 0 or 1:
                    committed.Add((await CommitAsync(name)).Blob.Id);
                    break;
                case 2:
                    await Store.DeleteObjectAsync(Bucket, MetadataSamples.Key(name), default, Token);
                    break;
                case 3 or 4:
                    await CopyAsync($"n{random.Next(8)}", name, isRefused: random.Next(4) == 0);
                    break;
                default:
                    deleted.AddRange(await CollectGarbageAsync());
                    break;
            }
        }

        deleted.AddRange(await CollectGarbageAsync());
        var reachable = new HashSet<BlobId>();
        for (int i = 0; i < 8; i++)
        {
            if ((await FindAsync($"n{i}")).Version is { } version)
            {
                reachable.Add(version.Blob.Id);
            }
        }

        deleted.ShouldBeUnique();
        deleted.Concat(reachable).ShouldBe(committed, ignoreOrder: true, $"seed {seed}");
    }

    /// <summary>As a copy is made: a holder first, then the name; what is refused lets go again.</summary>
    private async Task CopyAsync(string from, string to, bool isRefused = false)
    {
        if ((await FindAsync(from)).Version is not { } source)
        {
            return;
        }

        var owningKey = source.Blob.OwningKey ?? new OwningKey(Bucket, MetadataSamples.Key(from), source.ReferenceId);
        var copy = _samples.Version("copy", new BlobReference(source.Blob.Id, owningKey));
        var added = await Store.AddReferenceAsync(Bucket, MetadataSamples.Key(from), source, copy.ReferenceId, Token);
        added.ShouldBe(MetadataError.None);
        var condition = isRefused ? new WriteCondition(IfMatch: "never") : default;
        var result = await Store.CommitObjectAsync(Bucket, MetadataSamples.Key(to), copy, condition, Token);
        result.Error.ShouldBeOneOf(
            isRefused ? [MetadataError.PreconditionFailed, MetadataError.NoSuchKey] : [MetadataError.None]);
        if (isRefused)
        {
            await Store.ReleaseReferenceAsync(
                new ReferenceRelease(source.Blob.Id, owningKey, copy.ReferenceId), Token);
        }
    }

    /// <summary>Does what the queues ask until they are empty; each release twice, for it happens at least
    /// once.</summary>
    private async Task<List<BlobId>> CollectGarbageAsync()
    {
        var deleted = new List<BlobId>();
        while (await QueueAsync() is { Count: > 0 } items)
        {
            foreach (var item in items)
            {
                if (item.DeleteBlob is { } blob)
                {
                    deleted.Add(blob);
                }
                else
                {
                    await Store.ReleaseReferenceAsync(item.ReleaseReference!, Token);
                    await Store.ReleaseReferenceAsync(item.ReleaseReference!, Token);
                }

                await Store.AcknowledgeGarbageAsync(item.Shard, [item.Sequence], Token);
            }
        }

        return deleted;
    }
}
