using Ambry.Metadata;
using Ambry.Protocol;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Behaviour;

/// <summary>How every metadata store tracks the references to blobs.</summary>
public abstract class ReferenceBehaviour(StoreSource source) : MetadataStoreBehaviour(source)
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
        var referenceId = Sample.Id();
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
        for (int step = 0; step < Source.RandomSteps; step++)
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

    [Fact]
    public async Task Whatever_holds_a_blob_is_found_at_its_home()
    {
        await SetModeAsync(VersioningMode.Enabled);
        var old = await CommitAsync("k");
        var current = await CommitAsync("k");
        var upload = await CreateUploadAsync("k");
        var part = Sample.Part(1);
        var displaced = Sample.Part(1);
        await PutPartAsync(upload, displaced);
        await PutPartAsync(upload, part);
        var elsewhere = await CommitAsync("k2");
        await DeleteAsync("k", Marker());

        (await UseAsync("k", old.Blob.Id)).ShouldBe(BlobUse.Version);
        (await UseAsync("k", current.Blob.Id)).ShouldBe(BlobUse.Version);
        (await UseAsync("k", part.Blob)).ShouldBe(BlobUse.Part);
        (await UseAsync("k", displaced.Blob)).ShouldBe(BlobUse.Queued);
        (await UseAsync("k", Sample.Blob())).ShouldBe(BlobUse.Free);
        (await UseAsync("k2", elsewhere.Blob.Id)).ShouldBe(BlobUse.Version);
        (await ReferencesAsync("k")).ShouldBe([old.Blob.Id, current.Blob.Id, part.Blob], ignoreOrder: true);
        (await ReferencesAsync("none")).ShouldBeEmpty();

        await CollectGarbageAsync();
        (await UseAsync("k", displaced.Blob)).ShouldBe(BlobUse.Free);
    }

    [Fact]
    public async Task A_blob_with_copies_is_held_at_its_home_when_its_own_name_is_gone()
    {
        var source = await CommitAsync("source");
        await CopyAsync("source", "copy");
        await Store.DeleteObjectAsync(Bucket, MetadataSamples.Key("source"), default, Token);

        (await UseAsync("source", source.Blob.Id)).ShouldBe(BlobUse.ReferenceSet);
        (await ReferencesAsync("source")).ShouldBe([source.Blob.Id]);

        await Store.DeleteObjectAsync(Bucket, MetadataSamples.Key("copy"), default, Token);
        await CollectGarbageAsync();
        (await UseAsync("source", source.Blob.Id)).ShouldBe(BlobUse.Free);
        (await ReferencesAsync("source")).ShouldBeEmpty();
    }

    [Fact]
    public async Task Holders_at_a_deleted_bucket_are_found_though_its_width_is_forgotten()
    {
        var narrow = await CreateBucketAsync("narrow", shardCount: 2);
        var key = MetadataSamples.Key("source");
        var source = (await Store.CommitObjectAsync(narrow, key, Sample.Version(), default, Token)).Version!;
        var owningKey = new OwningKey(narrow, key, source.ReferenceId);
        var copy = Sample.Version("copy", new BlobReference(source.Blob.Id, owningKey));
        await Store.AddReferenceAsync(narrow, key, source, copy.ReferenceId, Token);
        await Store.CommitObjectAsync(Bucket, MetadataSamples.Key("copy"), copy, default, Token);
        await Store.DeleteObjectAsync(narrow, key, default, Token);
        (await Store.DeleteBucketAsync(narrow, Token)).ShouldBe(MetadataError.None);

        var held = await Store.FindUseAsync(narrow.Id, key, source.Blob.Id, Token);
        held.ShouldBe(new BlobUseResult(MetadataError.None, BlobUse.ReferenceSet));
        (await Store.ListReferencesAsync(narrow.Id, key, Token)).Blobs.ShouldBe([source.Blob.Id]);
    }

    [Fact]
    public async Task A_version_is_never_missed_while_the_name_changes()
    {
        await SetModeAsync(VersioningMode.Enabled);
        var kept = await CommitAsync("k", "kept");
        using var stop = new CancellationTokenSource();
        var changes = Task.Run(async () =>
        {
            for (int i = 0; i < Source.RandomSteps && !stop.IsCancellationRequested; i++)
            {
                var added = await CommitAsync("k", "other");
                await DeleteVersionAsync("k", VersionRef.Of(added));
            }
        });

        while (!changes.IsCompleted)
        {
            var held = await Store.FindUseAsync(Bucket.Id, MetadataSamples.Key("k"), kept.Blob.Id, Token);
            (held.Error == MetadataError.Busy || held.Kind == BlobUse.Version).ShouldBeTrue($"{held}");
            var found = await FindVersionAsync("k", VersionRef.Of(kept));
            (found.Error == MetadataError.Busy || found.Version?.ETag == "kept").ShouldBeTrue($"{found.Error}");
        }

        await stop.CancelAsync();
        await changes;
    }

    private async Task<BlobUse> UseAsync(string key, BlobId blob)
    {
        var held = await Store.FindUseAsync(Bucket.Id, MetadataSamples.Key(key), blob, Token);
        held.Error.ShouldBe(MetadataError.None);
        return held.Kind;
    }

    private async Task<IReadOnlyList<BlobId>> ReferencesAsync(string key)
    {
        var held = await Store.ListReferencesAsync(Bucket.Id, MetadataSamples.Key(key), Token);
        held.Error.ShouldBe(MetadataError.None);
        held.Blobs.ShouldBeUnique();
        return held.Blobs;
    }
}
