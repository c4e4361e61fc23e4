using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Feed;

public sealed class FeedRecordTests : FeedTest
{
    private static readonly ObjectKey Key = MetadataSamples.Key("k");
    private static readonly byte[] Value = [1];

    [Fact]
    public async Task A_record_describes_its_version_and_its_request()
    {
        var origin = new ChangeOrigin(ChangeCause.Post, "ann", "key", "192.0.2.1", "request", "host");
        ChangeOrigin.Current = origin;

        var record = await OneAsync(RecordKind.Added, ChangeCause.Post, () => CommitAsync("k", "tag"));

        var version = (await FindAsync("k")).Version!;
        (record.Origin, record.Time, record.Bucket, record.BucketName, record.Key)
            .ShouldBe((origin, Time.GetUtcNow(), Bucket.Id, "bucket", Key));
        (record.Number, record.ReferenceId, record.SizeBytes, record.ETag, record.IsNull, record.Replaced)
            .ShouldBe((version.Number, version.ReferenceId, 5L, "tag", true, false));
    }

    [Fact]
    public async Task The_text_that_an_earlier_gateway_shows_does_not_reveal_the_metadata()
    {
        ChangeOrigin.Current = new ChangeOrigin(ChangeCause.Put) { KeepsMetadata = true };
        var version = Sample.Version() with { UserMetadata = [new("pin", "top secret")] };

        var record = await OneAsync(
            RecordKind.Added,
            ChangeCause.Put,
            async () => await Store.CommitObjectAsync(Bucket, Key, version, default, Token));

        FeedRecordCodec.Encode(record).AsSpan().IndexOf("top secret"u8).ShouldBe(-1);
        (await Feed.FindMetadataAsync(record, Token))!["x-amz-meta-pin"].ShouldBe("top secret");
        (await new MetadataCipher(Sharded.Settings).DecryptAsync(record.Origin.Metadata, Token)).ShouldNotBeNull();
        await Sharded.Settings.PutAsync("feed-key", new byte[32], null, Token);
        (await new MetadataCipher(Sharded.Settings).DecryptAsync(record.Origin.Metadata, Token)).ShouldBeNull();
    }

    [Fact]
    public async Task Each_change_of_an_unversioned_key_makes_one_record()
    {
        await CommitAsync("k");
        (await OneAsync(RecordKind.Added, ChangeCause.Put, () => CommitAsync("k"))).Replaced.ShouldBeTrue();
        await OneAsync(RecordKind.Added, ChangeCause.Copy, () => CopyAsync("k", "copy"));
        await OneAsync(RecordKind.Added, ChangeCause.Append, () => ExchangeAsync(Sample.Version()));
        await OneAsync(RecordKind.Removed, ChangeCause.Rename, () => ExchangeAsync(null));
        await OneAsync(RecordKind.Removed, ChangeCause.Delete, async () => await DeleteAsync("copy", Marker()));
        await OneAsync(RecordKind.Added, ChangeCause.CompleteUpload, async () =>
        {
            var (upload, part) = (await CreateUploadAsync("k"), Sample.Part(1));
            await PutPartAsync(upload, part);
            await CompleteAsync(upload, [part]);
        });

        async Task ExchangeAsync(ObjectVersion? next) => await Store.ExchangeObjectAsync(
            Bucket, Key, (await FindAsync("k")).Version!.ReferenceId, next, false, next is not null, Token);
    }

    [Fact]
    public async Task Each_change_of_a_versioned_key_makes_one_record()
    {
        await SetModeAsync(VersioningMode.Enabled);
        var first = await CommitAsync("k");
        (await OneAsync(RecordKind.Added, ChangeCause.Put, () => CommitAsync("k"))).Replaced.ShouldBeFalse();

        var marker = await OneAsync(RecordKind.Added, ChangeCause.Delete, async () => await DeleteAsync("k", Marker()));
        (marker.IsDeleteMarker, marker.IsVersioned, marker.IsNull).ShouldBe((true, true, false));
        foreach (var version in new[] { marker.Version, VersionRef.Of(first) })
        {
            var removed = await OneAsync(
                RecordKind.Removed, ChangeCause.Delete, async () => await DeleteVersionAsync("k", version));
            removed.Version.ShouldBe(version);
        }
    }

    [Fact]
    public async Task Each_update_names_its_part()
    {
        var version = await CommitAsync("k");
        var (acl, hold) = (new VersionField(VersionFields.Access, Value), new ObjectLock(LegalHold: true));

        await UpdateAsync(ChangeCause.PutTags, VersionPart.Tags, () => SetTagsAsync("k", null, [new("a", "b")]));
        await UpdateAsync(ChangeCause.DeleteTags, VersionPart.Tags, () => SetTagsAsync("k", null, []));
        await UpdateAsync(
            ChangeCause.PutAcl, VersionPart.Acl, () => Store.SetFieldAsync(Bucket, Key, version, acl, Token));
        await SetModeAsync(VersioningMode.Enabled);
        await UpdateAsync(
            ChangeCause.PutLegalHold,
            VersionPart.Lock,
            () => Store.SetLockAsync(Bucket, Key, version, hold, new LockCheck(MetadataSamples.Time), Token));

        async Task UpdateAsync(ChangeCause cause, VersionPart part, Func<ValueTask<ObjectResult>> update) =>
            (await OneAsync(RecordKind.Updated, cause, async () => await update())).Part.ShouldBe(part);
    }

    [Fact]
    public async Task An_import_and_an_expiry_make_one_record_each()
    {
        var version = Sample.Version() with { Number = VersionOrder.ImportedFrom + 9 };
        var expiry = new Expiry(ExpiryKind.Current, VersionRef.Null, version.ReferenceId, [], version.Number, 0);

        await OneAsync(
            RecordKind.Added,
            ChangeCause.Import,
            async () => await Sharded.Imports.InsertAsync(Bucket, Key, Sample.Id(), version, null, Token));
        await OneAsync(
            RecordKind.Removed,
            ChangeCause.Lifecycle,
            async () => await Sharded.ExpireAsync(Bucket, Key, expiry, Marker(), Token));
    }

    [Fact]
    public async Task Buckets_identity_settings_and_blobs_are_recorded_by_name()
    {
        var records = await RecordsOfAsync(async () =>
        {
            await SetModeAsync(VersioningMode.Enabled);
            await Store.DeleteBucketAsync(await CreateBucketAsync("other"), Token);
            await Settings.PutAsync("user/ann", Value, null, Token);
            await Settings.PutAsync("mapping/scan", Value, null, Token);
            await Settings.DeleteAsync("user/ann", null, Token);
            await Feed.RecordAsync(RecordKind.Blob, new(ChangeCause.Put), Time.GetUtcNow(), "id", 3, Token);
        });

        records.Select(record => $"{record.Kind} {record.Origin.Cause} {record.BucketName}:{record.Key}").ShouldBe(
        [
            "Bucket Other bucket:versioning", "Bucket Put other:", "Bucket Delete other:", "Setting Put :user/ann",
            "Setting Delete :user/ann", "Blob Put :id",
        ]);
    }

    [Fact]
    public async Task A_retried_a_refused_and_a_rolled_back_command_make_no_record()
    {
        await Sharded.Quotas.SetAsync(Bucket, new Quota(Objects: 1), Token);
        var version = await CommitAsync("k");

        var records = await RecordsOfAsync(async () =>
        {
            (await PutAsync(Key, version, default)).ShouldBe(MetadataError.None);
            (await PutAsync(Key, Sample.Version(), new(IfNoneMatch: "*"))).ShouldBe(MetadataError.PreconditionFailed);
            (await PutAsync(MetadataSamples.Key("more"), Sample.Version(), default))
                .ShouldBe(MetadataError.BucketQuotaExceeded);
            (await DeleteAsync("absent", Marker())).Error.ShouldBe(MetadataError.NoSuchKey);
        });

        records.ShouldBeEmpty();

        async Task<MetadataError> PutAsync(ObjectKey key, ObjectVersion put, WriteCondition condition) =>
            (await Store.CommitObjectAsync(Bucket, key, put, condition, Token)).Error;
    }

    [Fact]
    public async Task A_command_without_a_context_is_recorded_with_the_last_time()
    {
        Time.Advance(TimeSpan.FromMinutes(1));
        byte[] command = CommandCodec.Encode(new CommitObjectCommand(Bucket.Id, Key, Sample.Version(), default));

        var record = await OneAsync(
            RecordKind.Added, ChangeCause.Put, async () => await Sharded.Shards[0].SubmitAsync(command, Token));

        (record.Time, record.BucketName, Feed.NameOf(record)).ShouldBe((MetadataSamples.Time, "", "bucket"));
    }

    [Theory]
    [InlineData(ISystemSettings.ClusterMap, false)]
    [InlineData(CommandLevel.SettingName, false)]
    [InlineData("user/ann", true)]
    public void A_context_wraps_only_recorded_settings_and_never_another_context(string name, bool isAccepted)
    {
        var context = new ChangeContext(new ChangeOrigin(ChangeCause.Put), MetadataSamples.Time, "", false);
        Command[] commands = [new PutSettingCommand(name, Value, null), new DeleteSettingCommand(name, 1)];
        foreach (var inner in commands)
        {
            var wrapped = new InContextCommand(context, inner);
            CommandCodec.TryDecode(CommandCodec.Encode(wrapped), out _).ShouldBe(isAccepted);
            CommandCodec.TryDecode(CommandCodec.Encode(new InContextCommand(context, wrapped)), out _).ShouldBeFalse();
        }
    }

    [Fact]
    public async Task Replication_states_merge_by_destination_without_a_record()
    {
        var version = await CommitAsync("k");
        RemoteCopy[] copies = [new(1, null, 0, "refused"), new(2, "b", 5, null), new(1, "a", 6, null)];

        var records = await RecordsOfAsync(async () =>
        {
            foreach (var copy in copies)
            {
                await Feed.Replication.SetAsync(Bucket, Key, version, copy, Token);
            }

            await Feed.Replication.SetAsync(Bucket, Key, Sample.Version(), new(3, "gone", 0, null), Token);
        });

        records.ShouldBeEmpty();
        ReplicationState.Of((await FindAsync("k")).Version!).Copies.ShouldBe([copies[1], copies[2]]);
    }

    [Fact]
    public async Task A_replica_is_marked_and_its_successor_inherits_nothing()
    {
        ChangeOrigin.Current = new ChangeOrigin(ChangeCause.Replication);
        var replica = await CommitAsync("k");
        ChangeOrigin.Current = null;
        await Feed.Replication.SetAsync(Bucket, Key, replica, new(1, "a", 0, null), Token);
        var stored = (await FindAsync("k")).Version!;

        var next = await Store.CommitObjectAsync(
            Bucket, Key, Sample.Version() with { Fields = stored.Fields }, default, Token);

        ReplicationState.Of(stored).IsReplica.ShouldBeTrue();
        next.Version!.Fields.ShouldBeEmpty();
        var forged = new VersionField(VersionFields.Replication, Value);
        (await Store.SetFieldAsync(Bucket, Key, next.Version, forged, Token)).Error.ShouldNotBe(MetadataError.None);
    }

    private async Task<FeedRecord> OneAsync(RecordKind kind, ChangeCause cause, Func<Task> change)
    {
        var record = (await RecordsOfAsync(change)).ShouldHaveSingleItem();
        (record.Kind, record.Origin.Cause).ShouldBe((kind, cause));
        return record;
    }
}
