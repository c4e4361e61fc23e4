using Ambry.Metadata;
using Ambry.Protocol;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata;

public abstract partial class MetadataStoreBehaviour
{
    [Fact]
    public async Task Whatever_holds_a_blob_is_found_at_its_home()
    {
        await SetModeAsync(VersioningMode.Enabled);
        var old = await CommitAsync("k");
        var current = await CommitAsync("k");
        var upload = await CreateUploadAsync("k");
        var part = _samples.Part(1);
        var displaced = _samples.Part(1);
        await PutPartAsync(upload, displaced);
        await PutPartAsync(upload, part);
        var elsewhere = await CommitAsync("k2");
        await DeleteAsync("k", Marker());

        (await HoldAsync("k", old.Blob.Id)).ShouldBe(BlobUse.Version);
        (await HoldAsync("k", current.Blob.Id)).ShouldBe(BlobUse.Version);
        (await HoldAsync("k", part.Blob)).ShouldBe(BlobUse.Part);
        (await HoldAsync("k", displaced.Blob)).ShouldBe(BlobUse.Queued);
        (await HoldAsync("k", _samples.Blob())).ShouldBe(BlobUse.Free);
        (await HoldAsync("k2", elsewhere.Blob.Id)).ShouldBe(BlobUse.Version);
        (await ReferencesAsync("k")).ShouldBe([old.Blob.Id, current.Blob.Id, part.Blob], ignoreOrder: true);
        (await ReferencesAsync("none")).ShouldBeEmpty();

        await CollectGarbageAsync();
        (await HoldAsync("k", displaced.Blob)).ShouldBe(BlobUse.Free);
    }

    [Fact]
    public async Task A_blob_with_copies_is_held_at_its_home_when_its_own_name_is_gone()
    {
        var source = await CommitAsync("source");
        await CopyAsync("source", "copy");
        await Store.DeleteObjectAsync(Bucket, MetadataSamples.Key("source"), default, Token);

        (await HoldAsync("source", source.Blob.Id)).ShouldBe(BlobUse.ReferenceSet);
        (await ReferencesAsync("source")).ShouldBe([source.Blob.Id]);

        await Store.DeleteObjectAsync(Bucket, MetadataSamples.Key("copy"), default, Token);
        await CollectGarbageAsync();
        (await HoldAsync("source", source.Blob.Id)).ShouldBe(BlobUse.Free);
        (await ReferencesAsync("source")).ShouldBeEmpty();
    }

    [Fact]
    public async Task Holders_at_a_deleted_bucket_are_found_though_its_width_is_forgotten()
    {
        var narrow = await CreateBucketAsync("narrow", shardCount: 2);
        var key = MetadataSamples.Key("source");
        var source = (await Store.CommitObjectAsync(narrow, key, _samples.Version(), default, Token)).Version!;
        var owningKey = new OwningKey(narrow, key, source.ReferenceId);
        var copy = _samples.Version("copy", new BlobReference(source.Blob.Id, owningKey));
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
            for (int i = 0; i < RandomSteps && !stop.IsCancellationRequested; i++)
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

    private async Task<BlobUse> HoldAsync(string key, BlobId blob)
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
