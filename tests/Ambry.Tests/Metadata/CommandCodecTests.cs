using System.Collections.Immutable;
using Ambry.Metadata;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Importing;
using Ambry.Metadata.Quotas;
using Ambry.Metadata.Sites;
using Ambry.Metadata.Undo;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata;

public sealed class CommandCodecTests
{
    private static readonly BucketRecord OwningKey =
        new(new BucketId(7), "home", MetadataSamples.Time, "owner", "eu-1", 4);

    private static readonly ImmutableSortedDictionary<string, ReadOnlyMemory<byte>> SomeSettings =
        BucketSettings.None.Add("a", new byte[] { 1 }).Add("b", ReadOnlyMemory<byte>.Empty);

    public static TheoryData<string> Names => [.. Samples().Select(sample => sample.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_record_reads_back_as_the_same_bytes(string name)
    {
        var sample = Sample(name);
        Reencode(sample, sample.Bytes).ShouldBe(sample.Bytes);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void No_prefix_and_no_extension_of_a_record_is_a_record(string name)
    {
        var sample = Sample(name);
        for (int length = 0; length < sample.Bytes.Length; length++)
        {
            Reencode(sample, sample.Bytes[..length]).ShouldBeNull($"{length} bytes");
        }

        Reencode(sample, [.. sample.Bytes, 0]).ShouldBeNull();
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_changed_byte_is_refused_or_is_another_record(string name)
    {
        var sample = Sample(name);
        for (int at = 0; at < sample.Bytes.Length; at++)
        {
            foreach (byte flip in new byte[] { 0x01, 0x02, 0x40, 0x80, 0xFF })
            {
                byte[] changed = [.. sample.Bytes];
                changed[at] ^= flip;
                // There is one encoding only: what is accepted encodes to the changed bytes, so no field was misread.
                (Reencode(sample, changed) ?? changed).ShouldBe(changed, $"byte {at} xor {flip}");
            }
        }
    }

    [Fact]
    public void Commands_keep_every_field()
    {
        var samples = new MetadataSamples(3);
        var version = samples.FullVersion(OwningKey);
        var command = new CommitObjectCommand(
            new BucketId(9), MetadataSamples.Key("k"), version, new WriteCondition("m", "*"));

        CommandCodec.TryDecode(CommandCodec.Encode(command), out var decoded).ShouldBeTrue();

        var read = decoded.ShouldBeOfType<CommitObjectCommand>();
        read.Condition.ShouldBe(command.Condition);
        read.Key.ShouldBe(command.Key);
        read.Version.Blob.ShouldBe(version.Blob);
        read.Version.Headers.ShouldBe(version.Headers);
        read.Version.UserMetadata.ShouldBe(version.UserMetadata);
        read.Version.Parts.ShouldBe(version.Parts);
        read.Version.Checksum.ShouldBe(version.Checksum);
        (read.Version.Number, read.Version.ReferenceId, read.Version.SizeBytes,
            read.Version.ETag, read.Version.UploadId)
            .ShouldBe((version.Number, version.ReferenceId, version.SizeBytes, version.ETag, version.UploadId));
        (read.Version.LastModified, read.Version.Owner, read.Version.Kind)
            .ShouldBe((version.LastModified, version.Owner, version.Kind));
    }

    [Fact]
    public void Fields_out_of_bounds_are_refused_when_written()
    {
        var samples = new MetadataSamples(4);
        var tooLong = new ObjectKey(new byte[ObjectKey.MaxBytes + 1]);
        var tooMany = samples.Version() with { Headers = new KeyValuePair<string, string>[RecordLimits.Pairs + 1] };

        Should.Throw<ArgumentException>(() => Encode(tooLong, samples.Version()));
        Should.Throw<ArgumentException>(() => Encode(default, samples.Version()));
        Should.Throw<ArgumentException>(() => Encode(MetadataSamples.Key("k"), tooMany));
        Should.Throw<ArgumentException>(
            () => Encode(MetadataSamples.Key("k"), samples.Version() with { SizeBytes = -1 }));
        Should.Throw<ArgumentException>(
            () => Encode(MetadataSamples.Key("k"), samples.Version(new string('x', RecordLimits.TextBytes + 1))));

        static byte[] Encode(ObjectKey key, ObjectVersion version) =>
            CommandCodec.Encode(new CommitObjectCommand(new BucketId(1), key, version, default));
    }

    [Fact]
    public void Batches_hold_commands_in_order()
    {
        var samples = new MetadataSamples(5);
        var commands = Enumerable.Range(0, 5)
            .Select(i => new ReleaseReferenceCommand(samples.Blob(), samples.Id()))
            .ToList();

        byte[] batch = BatchCodec.Encode([.. commands.Select(c => (ReadOnlyMemory<byte>)CommandCodec.Encode(c))]);

        BatchCodec.TryDecode(batch, out var decoded).ShouldBeTrue();
        decoded.ShouldBe(commands);
        for (int length = 0; length < batch.Length; length++)
        {
            BatchCodec.TryDecode(batch.AsSpan(0, length), out _).ShouldBeFalse();
        }
    }

    [Fact]
    public void Reserved_command_kinds_are_refused_whatever_their_body()
    {
        var samples = new MetadataSamples(6);
        foreach (byte kind in new byte[] { 2, 3, 4, 5, 6, 10, 11, 20, 23, 30 })
        {
            Enum.IsDefined((CommandKind)kind).ShouldBeFalse($"kind {kind}");
            foreach (byte[] command in Commands(samples, samples.Version()).Select(CommandCodec.Encode))
            {
                command[1] = kind;
                Should.Throw<Ambry.Log.CorruptRecordException>(() => BatchCodec.Decode(BatchCodec.Encode([command])))
                    .Message.ShouldContain("older than format 1");
            }
        }
    }

    [Fact]
    public void A_field_number_may_not_repeat()
    {
        var samples = new MetadataSamples(7);
        var fields = samples.Version() with { Fields = [new VersionField(2, default), new VersionField(2, default)] };
        Should.Throw<ArgumentException>(() => VersionCodec.Encode(fields));
    }

    private static CodecSample Sample(string name) => Samples().Single(sample => sample.Name == name);

    private static byte[]? Reencode(CodecSample sample, byte[] bytes) => sample.Reencode(bytes);

    internal static Command[] Commands(MetadataSamples samples, ObjectVersion tagged)
    {
        var bucket = new BucketId(300);
        var key = MetadataSamples.Key("ключ/\u0001");
        var whole = new WriteCondition("a", "*", MetadataSamples.Time, 7);
        var marker = new MarkerSeed(samples.Id(), MetadataSamples.Time, "owner");
        var upload = samples.Upload("k") with { Tags = tagged.Tags, Fields = tagged.Fields };
        return
        [
            new CreateBucketCommand("bucket", "owner", "region", 3, MetadataSamples.Time),
            new CreateBucketCommand("bucket", "owner", "region", 3, MetadataSamples.Time, SomeSettings),
            new BeginDeletionCommand(bucket, "bucket", OnlyIfBegun: true),
            new EndDeletionCommand(CommandKind.RemoveDeleted, bucket, "bucket", 1UL << 40),
            new EndDeletionCommand(CommandKind.AbandonDeletion, bucket, "bucket", 1),
            new CloseForDeletionCommand(CommandKind.CloseForDeletion, bucket, 1UL << 40),
            new CloseForDeletionCommand(CommandKind.ReopenAfterDeletion, bucket, 1),
            new SetBucketSettingCommand(bucket, "bucket", "versioning", "Enabled"u8.ToArray()),
            new CommitObjectCommand(bucket, key, tagged, whole, VersioningMode.Enabled),
            new DeleteObjectCommand(bucket, key, whole, VersioningMode.Suspended, marker),
            new DeleteVersionCommand(bucket, key, new VersionRef(300), whole),
            new ExpireCommand(
                bucket, key, new(
                    ExpiryKind.Noncurrent, new(3), marker.ReferenceId, tagged.Tags, 9, 2), default, marker),
            new SetTagsCommand(bucket, key, VersionRef.Null, tagged.Tags),
            new SetFieldCommand(bucket, key, VersionRef.Null, samples.Id(), new VersionField(2, new byte[] { 7 })),
            new DeleteVersionCommand(bucket, key, VersionRef.Null, whole, new LockCheck(marker.Now, true)),
            new SetLockCommand(bucket, key, new(3), samples.Id(), new(new(true, marker.Now), false), new(marker.Now)),
            new SupersedeCommand(bucket, key, samples.Id(), tagged, VersioningMode.Suspended, KeepsTags: true),
            new CountUsageCommand(),
            new AssignOwnersCommand([new(bucket, null, "ann"), new(bucket, "ann", "bob")]),
            new FreezeShareCommand(QuotaScope.Of("ann"), new QuotaRound(7, Usage.Unlimited, 3, new Usage(9, 1))),
            new GrantShareCommand(QuotaScope.Of(bucket), 7, new Usage(1L << 40, 5)),
            new CreateUploadCommand(bucket, upload),
            new PutPartCommand(bucket, key, samples.Id(), samples.Part(10_000)),
            new AbortUploadCommand(bucket, key, samples.Id()),
            new CompleteUploadCommand(
                bucket, key, samples.Id(), [new UsedPart(1, samples.Blob())], tagged, whole, VersioningMode.Suspended),
            new AddReferenceCommand(samples.Blob(), bucket, key, samples.Id(), samples.Id(), 1UL << 40),
            new ReleaseReferenceCommand(samples.Blob(), samples.Id()),
            new AcknowledgeGarbageCommand([1, 128, ulong.MaxValue]),
            new ExchangeCommand(bucket, key, samples.Id(), tagged, Absorbs: true),
            new ExchangeCommand(bucket, key, samples.Id(), tagged, Absorbs: false, CommandKind.ExtendVersion),
            .. SettingCommands(),
            .. ImportCommands(samples, bucket, key, tagged),
            .. FeedCommands(bucket, key, marker),
            .. SiteCommands(samples, bucket, key, tagged),
        ];
    }

    private static Command[] SiteCommands(
        MetadataSamples samples, BucketId bucket, ObjectKey key, ObjectVersion version)
    {
        var stamps = new VersionStamps(1, 1UL << 60, 3, 4, 5, 6, 7);
        var held = new ObjectLock(new Retention(IsCompliance: false, MetadataSamples.Time), LegalHold: false);
        var tombstone = new Tombstone(IsNull: false, 1UL << 60, samples.Id(), stamps, held, BypassesGovernance: true);
        var stamped = stamps.AddTo(version with { Number = 1UL << 60 });
        return
        [
            new JoinSiteCommand(Site: 200, Restores: 3, DateTimeOffset.UnixEpoch.AddDays(1)),
            new MergeVersionCommand(bucket, key, stamped, samples.Blob(), samples.Blob(), MetadataSamples.Time),
            new MergeTombstoneCommand(bucket, key, tombstone, MetadataSamples.Time),
            new PurgeTombstonesCommand(1UL << 60),
            new LimitClockCommand(1UL << 60),
        ];
    }

    private static Command[] FeedCommands(BucketId bucket, ObjectKey key, MarkerSeed marker)
    {
        var origin = new ChangeOrigin(ChangeCause.Delete, "ann", "key", "192.0.2.1", "request", "host");
        var context = new ChangeContext(origin, marker.Now, "bucket", IsVersioned: true);
        var reader = new FeedReader("hook", new FeedPosition(300, ulong.MaxValue))
        {
            Generation = 1UL << 40,
            LeaseEnd = marker.Now,
            Overruns = 2,
            Note = new byte[] { 1, 2 },
        };
        return
        [
            new InContextCommand(
                context, new DeleteObjectCommand(bucket, key, default, VersioningMode.Enabled, marker)),
            new RetainCommand(
                new(marker.Now, "alice"), new InContextCommand(context, new DeleteObjectCommand(bucket, key, default))),
            new SweepTrashCommand(bucket, marker.Now, marker.Now, 512, IsEarly: true),
            new EraseTrashCommand(bucket, key, 1UL << 40, marker.Now),
            new ShareTrashCommand(bucket, key, 1UL << 40),
            new ForgetTrashCommand(bucket),
            new RetainCommand(
                new(marker.Now, "alice"), new DeleteObjectCommand(bucket, key, default), CommandKind.RetainHistory),
            new ReturnVersionCommand(bucket, key, 1UL << 40, new byte[] { 1, 0 }, marker.ReferenceId),
            new InsertOldestCommand(bucket, key, ObjectVersion.Marker(marker), Below: 9),
            new EnableFeedCommand(ulong.MaxValue, marker.Now),
            new TrimFeedCommand(marker.Now, 1L << 30),
            new SetReaderCommand(reader, ReaderChange.Take),
            new RecordBlobCommand(RecordKind.Blob, context, key, 1L << 40),
            new SetReplicationCommand(bucket, key, new(3), marker.ReferenceId, new RemoteCopy(7, "v", 9, "refused")),
        ];
    }

    private static Command[] ImportCommands(
        MetadataSamples samples, BucketId bucket, ObjectKey key, ObjectVersion version) =>
    [
        new ImportVersionCommand(
            bucket, key, samples.Id(), version with { Number = VersionOrder.ImportedFrom + 9 }, samples.Id()),
        new ReviseImportedCommand(
            bucket, key, samples.Id(), new(ulong.MaxValue), samples.Id(), MetadataSamples.Time, version.Tags),
        new MarkKeyCommand(bucket, key, samples.Id(), KeyMark.Changed),
        new EndFallbackCommand(bucket, samples.Id()),
        new ReplaceContentCommand(
            bucket, key, new(7), ContentPlace.Of(version), new(version.Blob.Id, samples.Id(), version.Fields)),
    ];

    private static Command[] SettingCommands() =>
    [
        new PutSettingCommand("map", new byte[] { 1, 2, 3 }, 9),
        new PutSettingCommand("map", new byte[] { 1, 2, 3 }, 9, CommandKind.PutSettingOfMany),
        new DeleteSettingCommand("map", null),
    ];

    private static IEnumerable<CodecSample> Samples()
    {
        var samples = new MetadataSamples(1);
        var tagged = samples.FullVersion(OwningKey) with
        {
            IsNull = false,
            Tags = [KeyValuePair.Create("t", "v")],
            Fields = [new VersionField(1, new byte[] { 1, 2 }), new VersionField(255, ReadOnlyMemory<byte>.Empty)],
        };
        var bucket = new BucketId(300);
        var key = MetadataSamples.Key("ключ/\u0001");
        var marker = new MarkerSeed(samples.Id(), MetadataSamples.Time, "owner");
        var upload = samples.Upload("k") with { Tags = tagged.Tags, Fields = tagged.Fields };
        foreach (var command in Commands(samples, tagged))
        {
            yield return new CodecSample(
                command.Kind.ToString(),
                CommandCodec.Encode(command),
                b => CommandCodec.TryDecode(b, out var read) ? CommandCodec.Encode(read!) : null);
        }

        yield return new CodecSample(
            "version",
            VersionCodec.Encode(tagged),
            b => VersionCodec.TryDecode(b, out var r) ? VersionCodec.Encode(r) : null);
        yield return new CodecSample(
            "upload",
            UploadCodec.Encode(upload),
            b => UploadCodec.TryDecode(b, out var r) ? UploadCodec.Encode(r) : null);
        yield return new CodecSample(
            "part",
            UploadCodec.EncodePart(samples.Part(3)),
            b => UploadCodec.TryDecodePart(b, out var r) ? UploadCodec.EncodePart(r) : null);
        yield return new CodecSample(
            "bucket",
            BucketCodec.Encode(new StoredBucket(OwningKey with { Settings = SomeSettings }, IsDeleting: true)),
            b => BucketCodec.TryDecode(b, out var r) ? BucketCodec.Encode(r) : null);
        yield return new CodecSample(
            "delete marker",
            VersionCodec.Encode(ObjectVersion.Marker(marker) with { Number = 3 }),
            b => VersionCodec.TryDecode(b, out var r) ? VersionCodec.Encode(r) : null);
        yield return new CodecSample(
            "setting",
            SettingCodec.Encode(new Setting("map", 5, new byte[] { 1 })),
            b => SettingCodec.TryDecode("map", b, out var r) ? SettingCodec.Encode(r) : null);
        yield return new CodecSample(
            "home",
            OwningKeyCodec.Encode(bucket, key),
            b =>
                OwningKeyCodec.TryDecode(b, out var inBucket, out var at) ? OwningKeyCodec.Encode(inBucket, at) : null);
        var owningKey = new OwningKey(OwningKey, MetadataSamples.Key("first"), samples.Id());
        yield return new CodecSample(
            "release", GarbageCodec.Encode(new ReferenceRelease(samples.Blob(), owningKey, samples.Id())), Garbage);
        yield return new CodecSample("deletion", GarbageCodec.Encode(samples.Blob()), Garbage);
    }

    private static byte[]? Garbage(byte[] bytes)
    {
        if (!GarbageCodec.TryDecode(bytes, 0, 1, out var item))
        {
            return null;
        }

        return item.DeleteBlob is { } blob
            ? GarbageCodec.Encode(blob, item.SkipsRetention)
            : GarbageCodec.Encode(item.ReleaseReference!);
    }

    private sealed record CodecSample(string Name, byte[] Bytes, Func<byte[], byte[]?> Reencode);
}
