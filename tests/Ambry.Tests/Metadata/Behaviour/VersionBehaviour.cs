using System.Text;
using Ambry.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Behaviour;

/// <summary>How every metadata store keeps versions.</summary>
public abstract class VersionBehaviour(StoreSource source) : MetadataStoreBehaviour(source)
{
    [Fact]
    public async Task With_versioning_every_write_keeps_what_was_there()
    {
        var first = await CommitAsync("k", "one");
        await SetModeAsync(VersioningMode.Enabled);
        var second = await CommitAsync("k", "two");
        var third = await CommitAsync("k", "three");

        (first.IsNull, second.IsNull, third.IsNull).ShouldBe((true, false, false));
        (await FindAsync("k")).Version!.ETag.ShouldBe("three");
        (await FindVersionAsync("k", VersionRef.Null)).Version!.ReferenceId.ShouldBe(first.ReferenceId);
        (await FindVersionAsync("k", VersionRef.Of(second))).Version!.ReferenceId.ShouldBe(second.ReferenceId);
        (await FindVersionAsync("k", new VersionRef(first.Number))).Error.ShouldBe(MetadataError.NoSuchVersion);
        (await FindVersionAsync("other", VersionRef.Null)).Error.ShouldBe(MetadataError.NoSuchVersion);
        (await VersionsAsync()).ShouldBe(["k three *", "k two", "k one null"]);
        (await DeletionsAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task Suspended_writes_replace_the_null_version_wherever_it_is()
    {
        var old = await CommitAsync("k", "one");
        await SetModeAsync(VersioningMode.Enabled);
        await CommitAsync("k", "two");
        await SetModeAsync(VersioningMode.Suspended);
        var third = await CommitAsync("k", "three");

        (await VersionsAsync()).ShouldBe(["k three null *", "k two"]);
        (await DeletionsAsync()).ShouldBe([old.Blob.Id]);

        await CommitAsync("k", "four");
        (await VersionsAsync()).ShouldBe(["k four null *", "k two"]);
        (await DeletionsAsync()).ShouldBe([old.Blob.Id, third.Blob.Id], ignoreOrder: true);
    }

    [Fact]
    public async Task Deleting_inserts_a_marker_and_the_versions_stay()
    {
        await SetModeAsync(VersioningMode.Enabled);
        var kept = await CommitAsync("k", "one");
        var seed = Marker();
        var deleted = await DeleteAsync("k", seed);
        var again = await DeleteAsync("k", seed);

        (deleted.Version!.Kind, deleted.Version.IsNull).ShouldBe((VersionKind.DeleteMarker, false));
        again.Version!.Number.ShouldBe(deleted.Version.Number);
        var found = await FindAsync("k");
        (found.Error, found.Version!.Kind).ShouldBe((MetadataError.NoSuchKey, VersionKind.DeleteMarker));
        (await FindVersionAsync("k", VersionRef.Of(deleted.Version))).Version!.LastModified.ShouldBe(seed.Now);
        (await FindVersionAsync("k", VersionRef.Of(kept))).Error.ShouldBe(MetadataError.None);
        (await DeleteAsync("never", Marker())).Version!.Kind.ShouldBe(VersionKind.DeleteMarker);
        (await VersionsAsync()).ShouldBe(["k - *", "k one", "never - *"]);
        (await DeletionsAsync()).ShouldBeEmpty();

        await SetModeAsync(VersioningMode.Suspended);
        (await DeleteAsync("k", Marker())).Version!.IsNull.ShouldBeTrue();
        (await DeleteAsync("k", Marker())).Version!.IsNull.ShouldBeTrue();
        (await VersionsAsync()).ShouldBe(["k - null *", "k -", "k one", "never - *"]);
    }

    [Fact]
    public async Task Removing_the_current_version_makes_the_next_newest_current()
    {
        var first = await CommitAsync("k", "one");
        await SetModeAsync(VersioningMode.Enabled);
        var second = await CommitAsync("k", "two");
        var marker = (await DeleteAsync("k", Marker())).Version!;

        (await DeleteVersionAsync("k", VersionRef.Of(marker))).Version!.Kind.ShouldBe(VersionKind.DeleteMarker);
        (await FindAsync("k")).Version!.ETag.ShouldBe("two");
        (await DeleteVersionAsync("k", VersionRef.Of(marker))).ShouldBe(new ObjectResult(MetadataError.None, null));
        (await DeleteVersionAsync("k", VersionRef.Of(second))).Version!.ETag.ShouldBe("two");
        (await VersionsAsync()).ShouldBe(["k one null *"]);
        (await DeleteVersionAsync("k", VersionRef.Null)).Version!.ETag.ShouldBe("one");

        (await VersionsAsync()).ShouldBeEmpty();
        (await DeletionsAsync()).ShouldBe([second.Blob.Id, first.Blob.Id], ignoreOrder: true);
    }

    [Fact]
    public async Task Conditions_are_of_the_version_they_are_about()
    {
        await SetModeAsync(VersioningMode.Enabled);
        var one = await CommitAsync("k", "one");
        var marker = (await DeleteAsync("k", Marker())).Version!;

        (await CommitIfAsync("k", new WriteCondition(IfMatch: "*"))).ShouldBe(MetadataError.NoSuchKey);
        (await DeleteAsync("k", Marker(), new WriteCondition(IfMatch: "one"))).Error.ShouldBe(MetadataError.NoSuchKey);
        (await CommitIfAsync("k", new WriteCondition(IfNoneMatch: "*"))).ShouldBe(MetadataError.None);
        (await DeleteAsync("k", Marker(), new WriteCondition(IfSizeBytes: 4))).Error
            .ShouldBe(MetadataError.PreconditionFailed);
        (await DeleteAsync("k", Marker(), new WriteCondition(IfLastModified: MetadataSamples.Time.AddSeconds(1))))
            .Error.ShouldBe(MetadataError.PreconditionFailed);
        (await DeleteVersionAsync("k", VersionRef.Of(one), new WriteCondition("other"))).Error
            .ShouldBe(MetadataError.PreconditionFailed);
        (await DeleteVersionAsync("k", VersionRef.Of(marker), new WriteCondition("*"))).Error
            .ShouldBe(MetadataError.NoSuchVersion);
        (await DeleteVersionAsync("k", new VersionRef(ulong.MaxValue / 2), new WriteCondition("*"))).Error
            .ShouldBe(MetadataError.NoSuchVersion);
        var holding = new WriteCondition("one", null, MetadataSamples.Time.AddMilliseconds(3), 5);
        (await DeleteVersionAsync("k", VersionRef.Of(one), holding)).Version!.ETag.ShouldBe("one");
        (await DeleteAsync("k", Marker(), new WriteCondition(IfSizeBytes: 5))).Error.ShouldBe(MetadataError.None);
    }

    [Fact]
    public async Task A_caller_who_missed_the_versioning_destroys_nothing()
    {
        var stale = Bucket;
        await SetModeAsync(VersioningMode.Enabled);
        var kept = await CommitAsync("k", "one");
        var key = MetadataSamples.Key("k");

        (await Store.DeleteObjectAsync(stale, key, default, Token)).Error.ShouldBe(MetadataError.Busy);
        var deleted = await Store.DeleteObjectAsync(stale, key, default, Marker(), Token);
        deleted.Version!.Kind.ShouldBe(VersionKind.DeleteMarker);
        await Store.CommitObjectAsync(stale, key, Sample.Version("two"), default, Token);

        (await VersionsAsync()).ShouldBe(["k two *", "k -", "k one"]);
        (await Store.DeleteObjectAsync(stale, key, default, Token)).Error.ShouldBe(MetadataError.Busy);
        (await FindVersionAsync("k", VersionRef.Of(kept))).Error.ShouldBe(MetadataError.None);
        (await Store.DeleteObjectAsync(Bucket, key, default, Token)).Error.ShouldBe(MetadataError.Busy);
    }

    [Fact]
    public async Task A_bucket_of_markers_or_old_versions_is_not_empty()
    {
        await SetModeAsync(VersioningMode.Enabled);
        var marker = (await DeleteAsync("k", Marker())).Version!;

        (await Store.DeleteBucketAsync(Bucket, Token)).ShouldBe(MetadataError.BucketNotEmpty);
        await DeleteVersionAsync("k", VersionRef.Of(marker));
        (await Store.DeleteBucketAsync(Bucket, Token)).ShouldBe(MetadataError.None);
    }

    [Fact]
    public async Task Listings_pass_over_deleted_names_and_older_versions()
    {
        await SetModeAsync(VersioningMode.Enabled);
        foreach (string key in new[] { "a", "d/1", "d/2", "e/1", "f" })
        {
            for (int i = 0; i < 6; i++)
            {
                await CommitAsync(key);
            }
        }

        foreach (string key in new[] { "a", "d/1", "d/2", "e/1" })
        {
            await DeleteAsync(key, Marker());
        }

        await CommitAsync("d/2");

        (await NamesAsync("/")).ShouldBe(["d/", "f"]);
        (await NamesAsync("")).ShouldBe(["d/2", "f"]);
        (await VersionsAsync("/")).Distinct().ShouldBe(["a - *", "a e", "d/", "e/", "f e *", "f e"]);
    }

    [Fact]
    public async Task A_long_run_of_deleted_names_ends()
    {
        await SetModeAsync(VersioningMode.Enabled);
        for (int i = 0; i < Source.RandomSteps; i++)
        {
            await DeleteAsync($"gone/{i:D5}", Marker());
        }

        await CommitAsync("last");
        (await NamesAsync("")).ShouldBe(["last"]);
        (await NamesAsync("/")).ShouldBe(["last"]);
    }

    [Theory]
    [InlineData("")]
    [InlineData("/")]
    public async Task Pages_of_versions_joined_by_their_markers_are_the_whole(string delimiter)
    {
        await CommitAsync("b");
        await SetModeAsync(VersioningMode.Enabled);
        foreach (string key in new[] { "a", "b", "b", "a", "d/1", "d/2", "b" })
        {
            await CommitAsync(key);
        }

        await DeleteAsync("a", Marker());
        var whole = await VersionsAsync(delimiter);
        for (int max = 1; max < 5; max++)
        {
            (await VersionPagesAsync(delimiter, max)).ShouldBe(whole, $"pages of {max}");
        }
    }

    [Fact]
    public async Task A_page_of_versions_goes_on_where_its_marker_was()
    {
        await CommitAsync("k", "null");
        await SetModeAsync(VersioningMode.Enabled);
        var entries = new List<ObjectVersion>();
        for (int i = 0; i < 4; i++)
        {
            entries.Add(await CommitAsync("k", $"{i}"));
        }

        // The marker's version and all that are newer go: what follows has become current.
        await DeleteVersionAsync("k", VersionRef.Of(entries[3]));
        await DeleteVersionAsync("k", VersionRef.Of(entries[2]));
        (await BehindAsync(VersionRef.Of(entries[2]))).ShouldBe(["k 1 *", "k 0", "k null null"]);
        (await BehindAsync(VersionRef.Of(entries[1]))).ShouldBe(["k 0", "k null null"]);
        (await BehindAsync(VersionRef.Null)).ShouldBeEmpty();
        (await BehindAsync(null)).ShouldBeEmpty();

        async Task<List<string>> BehindAsync(VersionRef? marker)
        {
            var query = new VersionListQuery(default, default, "k"u8.ToArray(), marker, 10);
            return Show(await Store.ListVersionsAsync(Bucket, query, Token));
        }
    }

    [Fact]
    public async Task Tags_are_set_on_the_version_named()
    {
        await SetModeAsync(VersioningMode.Enabled);
        var one = await CommitAsync("k", "one");
        var two = await CommitAsync("k", "two");
        KeyValuePair<string, string>[] tags = [new("a", "1"), new("b", "")];

        var tagged = await SetTagsAsync("k", null, tags);
        tagged.Version!.Number.ShouldBe(two.Number);
        tagged.Version.Tags.ShouldBe(tags);
        (await SetTagsAsync("k", VersionRef.Of(one), [new("c", "2")])).Error.ShouldBe(MetadataError.None);
        (await FindAsync("k")).Version!.Tags.ShouldBe(tags);
        (await FindVersionAsync("k", VersionRef.Of(one))).Version!.Tags.ShouldBe([new("c", "2")]);
        (await SetTagsAsync("k", VersionRef.Of(one), [])).Version!.Tags.ShouldBeEmpty();
        (await SetTagsAsync("k", VersionRef.Null, tags)).Error.ShouldBe(MetadataError.NoSuchVersion);
        (await SetTagsAsync("none", null, tags)).Error.ShouldBe(MetadataError.NoSuchKey);
        await DeleteAsync("k", Marker());
        var refused = await SetTagsAsync("k", null, tags);
        (refused.Error, refused.Version!.Kind).ShouldBe((MetadataError.NoSuchKey, VersionKind.DeleteMarker));
        (await SetTagsAsync("k", null, [new(new string('x', 129), "")])).Error.ShouldBe(MetadataError.TooLarge);
        (await SetTagsAsync("k", null, [new("a", ""), new("a", "")])).Error.ShouldBe(MetadataError.TooLarge);
        (await DeletionsAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task An_upload_becomes_a_version_with_its_tags_and_fields()
    {
        await SetModeAsync(VersioningMode.Enabled);
        var before = await CommitAsync("k", "one");
        var upload = Sample.Upload("k") with
        {
            Tags = [new("t", "v")],
            Fields = [new VersionField(7, new byte[] { 1 })],
        };
        await Store.CreateUploadAsync(Bucket, upload, Token);
        var part = Sample.Part(1);
        await PutPartAsync(upload, part);
        var stored = (await Store.FindUploadAsync(Bucket, upload.Key, upload.Id, Token))!;
        stored.Tags.ShouldBe(upload.Tags);
        stored.Fields[0].Value.ToArray().ShouldBe([1]);

        var completed = await CompleteAsync(
            upload, [part], Sample.Version("two") with { Tags = stored.Tags, Fields = stored.Fields });

        completed.Version!.IsNull.ShouldBeFalse();
        (await FindAsync("k")).Version!.Tags.ShouldBe(upload.Tags);
        (await FindVersionAsync("k", VersionRef.Of(before))).Error.ShouldBe(MetadataError.None);
        (await DeletionsAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task An_older_version_can_be_copied_and_its_blob_outlives_it()
    {
        await SetModeAsync(VersioningMode.Enabled);
        var old = await CommitAsync("k", "one");
        await CommitAsync("k", "two");
        var owningKey = new OwningKey(Bucket, MetadataSamples.Key("k"), old.ReferenceId);
        var copy = Sample.Version("copy", new BlobReference(old.Blob.Id, owningKey));

        (await Store.AddReferenceAsync(Bucket, MetadataSamples.Key("k"), old, copy.ReferenceId, Token))
            .ShouldBe(MetadataError.None);
        var installed = await Store.CommitObjectAsync(Bucket, MetadataSamples.Key("copy"), copy, default, Token);
        await DeleteVersionAsync("k", VersionRef.Of(old));
        (await CollectGarbageAsync()).ShouldBeEmpty();
        await DeleteVersionAsync("copy", VersionRef.Of(installed.Version!));

        (await CollectGarbageAsync()).ShouldBe([old.Blob.Id]);
    }

    private async Task<MetadataError> CommitIfAsync(string key, WriteCondition condition)
    {
        var result = await Store.CommitObjectAsync(
            Bucket, MetadataSamples.Key(key), Sample.Version(), condition, Token);
        return result.Error;
    }

    private async Task<string[]> NamesAsync(string delimiter)
    {
        var query = new ListQuery(default, Encoding.UTF8.GetBytes(delimiter), default, 1000);
        var page = await Store.ListObjectsAsync(Bucket, query, Token);
        (page.Error, page.IsTruncated).ShouldBe((MetadataError.None, false));
        return [.. page.Items.Select(item => Encoding.UTF8.GetString(item.Key.Span))];
    }

    private async Task<List<string>> VersionsAsync(string delimiter = "")
    {
        var query = new VersionListQuery(default, Encoding.UTF8.GetBytes(delimiter), default, null, 1000);
        return Show(await Store.ListVersionsAsync(Bucket, query, Token));
    }

    private async Task<List<string>> VersionPagesAsync(string delimiter, int max)
    {
        var joined = new List<string>();
        var query = new VersionListQuery(default, Encoding.UTF8.GetBytes(delimiter), default, null, max);
        while (true)
        {
            var page = await Store.ListVersionsAsync(Bucket, query, Token);
            joined.AddRange(Show(page));
            if (!page.IsTruncated)
            {
                return joined;
            }

            page.Items.Count.ShouldBe(max);
            var last = page.Items[^1];
            query = query with
            {
                KeyMarker = last.Key,
                VersionMarker = last.Version is { } version ? VersionRef.Of(version) : null,
            };
        }
    }

    /// <summary>Key, ETag or a dash for a marker, whether it is the null version, and a star when it is current.
    /// </summary>
    private static List<string> Show(VersionListPage page)
    {
        page.Error.ShouldBe(MetadataError.None);
        return [.. page.Items.Select(
            item => Encoding.UTF8.GetString(item.Key.Span) + Show(item.Version, item.IsLatest))];
    }

    private static string Show(ObjectVersion? version, bool isLatest) => version is null
        ? ""
        : (version.Kind == VersionKind.DeleteMarker ? " -" : $" {version.ETag}")
            + (version.IsNull ? " null" : "")
            + (isLatest ? " *" : "");
}
