using System.Text;
using Ambry.Metadata;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Behaviour;

/// <summary>How every metadata store keeps buckets and settings.</summary>
public abstract class BucketBehaviour(StoreSource source) : MetadataStoreBehaviour(source)
{
    [Fact]
    public async Task Buckets_are_found_and_listed_in_order_of_their_names()
    {
        await CreateBucketAsync("zebra");
        var apple = await CreateBucketAsync("apple", shardCount: 2);

        apple.ShardCount.ShouldBe(2);
        (await Store.FindBucketAsync("apple", Token)).ShouldBe(apple);
        (await Store.FindBucketAsync("Apple", Token)).ShouldBeNull();
        (await Store.ListBucketsAsync(Token)).Select(b => b.Name).ShouldBe(["apple", "bucket", "zebra"]);
        var again = await Store.CreateBucketAsync("apple", "other", "region", 0, MetadataSamples.Time, Token);
        again.ShouldBe(new BucketResult(MetadataError.BucketExists, apple));
    }

    [Fact]
    public async Task A_bucket_has_its_settings_from_the_first_moment()
    {
        var settings = BucketSettings.None.Add("cors", "rules"u8.ToArray()).Add("tagging", "tags"u8.ToArray());
        var seed = new BucketSeed("set", "owner", "region", 0, MetadataSamples.Time) { Settings = settings };

        var made = await Store.CreateBucketAsync(seed, Token);

        made.Error.ShouldBe(MetadataError.None);
        made.Bucket!.Settings["tagging"].ToArray().ShouldBe("tags"u8.ToArray());
        (await Store.FindBucketAsync("set", Token)).ShouldBe(made.Bucket);
    }

    [Fact]
    public async Task A_deleted_bucket_is_gone_and_its_name_free_for_another_number()
    {
        (await Store.DeleteBucketAsync(Bucket, Token)).ShouldBe(MetadataError.None);

        (await Store.FindBucketAsync("bucket", Token)).ShouldBeNull();
        (await Store.DeleteBucketAsync(Bucket, Token)).ShouldBe(MetadataError.NoSuchBucket);
        var version = Sample.Version();
        var key = MetadataSamples.Key("k");
        (await Store.CommitObjectAsync(Bucket, key, version, default, Token)).Error
            .ShouldBe(MetadataError.NoSuchBucket);
        (await Store.FindObjectAsync(Bucket, key, Token)).Error.ShouldBe(MetadataError.NoSuchBucket);
        (await Store.CreateUploadAsync(Bucket, Sample.Upload("k"), Token)).ShouldBe(MetadataError.NoSuchBucket);

        var anew = await CreateBucketAsync("bucket");
        anew.Id.ShouldNotBe(Bucket.Id);
        (await Store.CommitObjectAsync(anew, key, version, default, Token)).Error.ShouldBe(MetadataError.None);
        (await Store.CommitObjectAsync(Bucket, key, version, default, Token)).Error
            .ShouldBe(MetadataError.NoSuchBucket);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_bucket_with_an_object_or_an_upload_stays(bool isUpload)
    {
        var upload = Sample.Upload("k");
        if (isUpload)
        {
            (await Store.CreateUploadAsync(Bucket, upload, Token)).ShouldBe(MetadataError.None);
        }
        else
        {
            await CommitAsync("k");
        }

        (await Store.DeleteBucketAsync(Bucket, Token)).ShouldBe(MetadataError.BucketNotEmpty);

        (await Store.FindBucketAsync("bucket", Token)).ShouldBe(Bucket);
        for (int i = 0; i < 20; i++)
        {
            await CommitAsync($"open-in-every-shard-{i}");
            await Store.DeleteObjectAsync(Bucket, MetadataSamples.Key($"open-in-every-shard-{i}"), default, Token);
        }

        await Store.DeleteObjectAsync(Bucket, MetadataSamples.Key("k"), default, Token);
        await Store.AbortUploadAsync(Bucket, MetadataSamples.Key("k"), upload.Id, Token);
        (await Store.DeleteBucketAsync(Bucket, Token)).ShouldBe(MetadataError.None);
    }

    [Fact]
    public async Task A_write_that_races_with_the_deletion_of_its_bucket_wins_or_is_refused()
    {
        for (int round = 0; round < 40; round++)
        {
            var bucket = await CreateBucketAsync($"raced-{round}");
            var keys = Enumerable.Range(0, 6).Select(i => MetadataSamples.Key($"k{i}")).ToList();
            var entries = keys.ConvertAll(_ => Sample.Version());
            var deletion = Task.Run(async () => await Store.DeleteBucketAsync(bucket, Token));
            var writes = await Task.WhenAll(keys.Zip(entries, (key, version) => Task.Run(
                async () => await Store.CommitObjectAsync(bucket, key, version, default, Token))));
            var deleted = await deletion;

            writes.ShouldAllBe(w => w.Error == MetadataError.None || w.Error == MetadataError.NoSuchBucket);
            bool isAnyIn = writes.Any(w => w.Error == MetadataError.None);
            deleted.ShouldBe(isAnyIn ? MetadataError.BucketNotEmpty : MetadataError.None);
            foreach (var (key, write) in keys.Zip(writes))
            {
                var expected = !isAnyIn ? MetadataError.NoSuchBucket
                    : write.Error == MetadataError.None ? MetadataError.None : MetadataError.NoSuchKey;
                (await Store.FindObjectAsync(bucket, key, Token)).Error.ShouldBe(expected);
            }
        }
    }

    [Fact]
    public async Task Of_many_creators_of_a_bucket_one_wins()
    {
        var results = await Task.WhenAll(Enumerable.Range(0, 32).Select(i => Task.Run(async () =>
            await Store.CreateBucketAsync("one", $"owner-{i}", "region", 0, MetadataSamples.Time, Token))));

        var winner = results.Single(r => r.Error == MetadataError.None).Bucket;
        results.ShouldAllBe(r => r.Bucket == winner);
    }

    [Fact]
    public async Task Settings_are_set_only_over_the_version_expected()
    {
        (await Settings.FindAsync("map", Token)).ShouldBeNull();
        (await Settings.PutAsync("map", Value("x"), 7, Token))
            .ShouldBe(new SettingResult(MetadataError.PreconditionFailed, 0));
        var first = await Settings.PutAsync("map", Value("one"), 0, Token);
        first.Error.ShouldBe(MetadataError.None);
        (await Settings.PutAsync("map", Value("x"), 0, Token))
            .ShouldBe(new SettingResult(MetadataError.PreconditionFailed, first.Version));
        var second = await Settings.PutAsync("map", Value("two"), first.Version, Token);
        var third = await Settings.PutAsync("map", Value("three"), null, Token);

        second.Version.ShouldBeGreaterThan(first.Version);
        third.Version.ShouldBeGreaterThan(second.Version);
        var found = (await Settings.FindAsync("map", Token))!;
        (found.Name, found.Version, Text(found)).ShouldBe(("map", third.Version, "three"));
        (await Settings.DeleteAsync("map", first.Version, Token))
            .ShouldBe(new SettingResult(MetadataError.PreconditionFailed, third.Version));
        (await Settings.DeleteAsync("map", third.Version, Token)).ShouldBe(default);
        (await Settings.DeleteAsync("map", null, Token)).ShouldBe(default);
        (await Settings.FindAsync("map", Token)).ShouldBeNull();
        (await Settings.PutAsync("map", Value("four"), 0, Token)).Version.ShouldBeGreaterThan(third.Version);
    }

    [Fact]
    public async Task Of_16_who_set_over_the_same_version_exactly_one_wins()
    {
        var results = await Task.WhenAll(Enumerable.Range(0, 16).Select(i => Task.Run(
            async () => await Settings.PutAsync("raced", Value($"{i}"), 0, Token))));

        int winner = results.ToList().FindIndex(result => result.Error == MetadataError.None);
        results.Count(result => result.Error == MetadataError.PreconditionFailed).ShouldBe(15);
        Text((await Settings.FindAsync("raced", Token))!).ShouldBe($"{winner}");
    }

    [Fact]
    public async Task Settings_are_listed_by_their_prefix_in_order()
    {
        foreach (string name in new[] { "keys/b", "keys/a", "map", "keys/é", "key" })
        {
            await Settings.PutAsync(name, Value(name), null, Token);
        }

        var keys = await Settings.ListAsync("keys/", Token);
        keys.Select(setting => setting.Name).ShouldBe(["keys/a", "keys/b", "keys/é"]);
        keys.Select(Text).ShouldBe(["keys/a", "keys/b", "keys/é"]);
        (await Settings.ListAsync("", Token)).Select(setting => setting.Name).ShouldContain("map");
        (await Settings.ListAsync("none", Token)).ShouldBeEmpty();
    }

    [Fact]
    public async Task Settings_out_of_bounds_are_refused()
    {
        string longest = new('n', ISystemSettings.MaxNameBytes);
        (await Settings.PutAsync(longest, Value(""), null, Token)).Error.ShouldBe(MetadataError.None);
        Text((await Settings.FindAsync(longest, Token))!).ShouldBe("");
        (await Settings.PutAsync(longest + "n", Value(""), null, Token)).Error.ShouldBe(MetadataError.TooLarge);
        (await Settings.PutAsync("", Value(""), null, Token)).Error.ShouldBe(MetadataError.TooLarge);
        (await Settings.PutAsync("big", new byte[ISystemSettings.MaxValueBytes + 1], null, Token)).Error
            .ShouldBe(MetadataError.TooLarge);
        (await Settings.FindAsync(longest + "n", Token)).ShouldBeNull();
    }

    [Fact]
    public async Task Who_waits_for_changes_of_settings_misses_none()
    {
        await Settings.PutAsync("a", Value("1"), null, Token);
        var changes = await Settings.WaitForChangeAsync(0, Token);
        ulong position = changes.Position;
        using var stop = new CancellationTokenSource();
        await CreateBucketAsync("no-setting");
        var waiting = Settings.WaitForChangeAsync(position, stop.Token).AsTask();
        await Settings.PutAsync("b", Value("2"), null, Token);
        await Settings.DeleteAsync("a", null, Token);

        // Whoever waits may be told in several turns, and of more than was changed.
        var seen = new HashSet<string>(StringComparer.Ordinal);
        while (!seen.IsSupersetOf(["a", "b"]))
        {
            changes = await waiting;
            seen.UnionWith(changes.Names ?? ["a", "b"]);
            waiting = Settings.WaitForChangeAsync(changes.Position, stop.Token).AsTask();
        }

        var late = await Settings.WaitForChangeAsync(position, Token);
        (late.Names?.ToHashSet().IsSupersetOf(["a", "b"]) ?? true).ShouldBeTrue();

        var never = Settings.WaitForChangeAsync(late.Position, stop.Token).AsTask();
        await stop.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(() => never);
    }

    [Fact]
    public async Task Bucket_settings_come_with_the_record_and_are_bounded()
    {
        var set = await Store.SetBucketSettingAsync(Bucket, "policy", Value("p"), Token);
        set.Error.ShouldBe(MetadataError.None);
        Encoding.UTF8.GetString(set.Bucket!.Settings["policy"].Span).ShouldBe("p");
        (await FindBucketAsync(set.Bucket)).ShouldBe(set.Bucket);
        (await Store.SetBucketSettingAsync(Bucket, "big", new byte[BucketSettings.MaxValueBytes], Token)).Error
            .ShouldBe(MetadataError.None);
        (await Store.SetBucketSettingAsync(Bucket, "big", new byte[BucketSettings.MaxValueBytes + 1], Token)).Error
            .ShouldBe(MetadataError.TooLarge);
        (await Store.SetBucketSettingAsync(Bucket, "", Value("p"), Token)).Error.ShouldBe(MetadataError.TooLarge);
        for (int i = 2; i < BucketSettings.MaxCount; i++)
        {
            (await Store.SetBucketSettingAsync(Bucket, $"s{i}", Value("v"), Token)).Error.ShouldBe(MetadataError.None);
        }

        (await Store.SetBucketSettingAsync(Bucket, "more", Value("v"), Token)).Error.ShouldBe(MetadataError.TooLarge);
        var removed = await Store.SetBucketSettingAsync(Bucket, "policy", null, Token);
        removed.Bucket!.Settings.ContainsKey("policy").ShouldBeFalse();
        (await Store.SetBucketSettingAsync(Bucket, "policy", null, Token)).Error.ShouldBe(MetadataError.None);
        await Store.DeleteBucketAsync(Bucket, Token);
        (await Store.SetBucketSettingAsync(Bucket, "policy", Value("p"), Token)).Error
            .ShouldBe(MetadataError.NoSuchBucket);
    }

    [Fact]
    public async Task The_identity_is_one_for_all_who_ask()
    {
        var answers = await Task.WhenAll(
            Enumerable.Range(0, 8).Select(_ => Task.Run(async () => await Store.GetIdentityAsync(Token))));

        answers.Distinct().Count().ShouldBe(1);
        answers[0].Id.ShouldNotBe(Guid.Empty);
        (await Store.GetIdentityAsync(Token)).ShouldBe(answers[0]);
    }

    private static ReadOnlyMemory<byte> Value(string text) => Encoding.UTF8.GetBytes(text);

    private static string Text(Setting setting) => Encoding.UTF8.GetString(setting.Value.Span);

    /// <summary>A copy of the listing may follow within a second.</summary>
    private async Task<BucketRecord?> FindBucketAsync(BucketRecord expected)
    {
        long begun = RunningTime.Instance.GetTimestamp();
        var found = await Store.FindBucketAsync(expected.Name, Token);
        while (found != expected && RunningTime.Instance.GetElapsedTime(begun) < TimeSpan.FromMinutes(1))
        {
            await Task.Yield();
            found = await Store.FindBucketAsync(expected.Name, Token);
        }

        return found;
    }
}
