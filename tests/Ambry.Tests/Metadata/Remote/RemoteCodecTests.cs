using Ambry.Metadata;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Raft.Remote;
using Ambry.Metadata.Search;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Remote;

/// <summary>Requests and answers between nodes: one encoding for a value, and everything else is refused.</summary>
public sealed class RemoteCodecTests
{
    private static readonly DataNodeId Node = new("node-1.example", 6667);

    public static TheoryData<string> Names => [.. Samples().Select(sample => sample.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void What_was_written_reads_back_as_the_same_bytes(string name)
    {
        var sample = Sample(name);
        sample.Reencode(sample.Bytes).ShouldBe(sample.Bytes);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void No_prefix_and_no_extension_is_accepted(string name)
    {
        var sample = Sample(name);
        for (int length = 0; length < sample.Bytes.Length; length++)
        {
            sample.Reencode(sample.Bytes[..length]).ShouldBeNull($"{length} bytes");
        }

        sample.Reencode([.. sample.Bytes, 0]).ShouldBeNull();
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_changed_byte_is_refused_or_is_another_value(string name)
    {
        var sample = Sample(name);

        // The first byte of these is an error, and one that is not known stands for another.
        int first = name is "outcome" or "page" ? 1 : 0;
        for (int at = first; at < sample.Bytes.Length; at++)
        {
            foreach (byte flip in new byte[] { 0x01, 0x02, 0x40, 0x80, 0xFF })
            {
                byte[] changed = [.. sample.Bytes];
                changed[at] ^= flip;
                (sample.Reencode(changed) ?? changed).ShouldBe(changed, $"byte {at} xor {flip}");
            }
        }
    }

    [Fact]
    public void Rubbish_is_refused_without_an_exception()
    {
        int seed = TestSeed.Value;
        var random = new Random(seed);
        var samples = Samples().ToList();
        for (int round = 0; round < 20_000; round++)
        {
            var sample = samples[random.Next(samples.Count)];
            byte[] rubbish = [.. sample.Bytes];
            for (int change = random.Next(1, 6); change > 0; change--)
            {
                rubbish[random.Next(rubbish.Length)] = (byte)random.Next(256);
            }

            Should.NotThrow(() => sample.Reencode(rubbish), $"seed {seed}, {sample.Name}");
        }
    }

    [Fact]
    public void Counts_that_promise_more_than_there_is_cost_no_memory()
    {
        var writer = new RecordWriter();
        writer.Byte(0);
        writer.Bool(false);
        writer.Bool(false);
        writer.Number(1L << 20);
        byte[] bytes = writer.Finish();
        long before = GC.GetAllocatedBytesForCurrentThread();

        ReplyCodec.TryReadPage(bytes).ShouldBeNull();

        (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBeLessThan(256 * 1024);
    }

    [Fact]
    public void An_error_that_is_not_known_here_has_an_unknown_outcome()
    {
        byte[] bytes = ReplyCodec.Write(MetadataError.None).Finish();
        bytes[0] = 0x70;

        ReplyCodec.TryReadError(bytes).ShouldBe(MetadataError.Unavailable);
    }

    [Fact]
    public void The_largest_command_fits_a_request_and_a_request_a_message()
    {
        byte[] request = MetadataRequestCodec.Encode(
            new SubmitRequest(0, false, new byte[RecordLimits.CommandBytes]));

        request.Length.ShouldBeLessThanOrEqualTo(PeerLimits.MaxMetadataBytes);
        Should.Throw<ArgumentException>(() => MetadataRequestCodec.Encode(
            new SubmitRequest(0, false, new byte[RecordLimits.CommandBytes + 1])));
    }

    private static RemoteSample Sample(string name) => Samples().Single(sample => sample.Name == name);

    private static IEnumerable<RemoteSample> Samples()
    {
        var samples = new MetadataSamples(9);
        var key = MetadataSamples.Key("ключ/\u0001");
        var bucket = new BucketId(300);
        ShardQuery[] queries =
        [
            new GetQuery(null, new byte[] { 1, 2 }),
            new GetQuery(bucket, new byte[] { 1 }),
            new ScanQuery(bucket, new byte[] { 1 }, ReadOnlyMemory<byte>.Empty, 1000),
            new KeysQuery(
                0x10, bucket, new byte[] { 1 }, new byte[] { 2 }, 3, new byte[] { 0x2F }, WithVersions: true, 1001),
            new VersionQuery(bucket, key, 1UL << 60),
            new VersionQuery(bucket, key, null),
            new BlobUseQuery(bucket, key, samples.Blob(), new byte[] { 7 }),
            new BlobUseQuery(bucket, key, null, ReadOnlyMemory<byte>.Empty),
            new FeedQuery(1UL << 60, 1000),
            new SearchQuery(
                bucket,
                new(key.Bytes, key.Bytes, new() { Name = "ü", Tags = ["a=b"], SizeMin = 3 }, SearchOrder.Largest, 9),
                key.Bytes,
                Rows: 100),
        ];
        MetadataRequest[] requests =
        [
            new PingRequest(),
            new StatusRequest(),
            new LevelRequest(),
            new LogRequest(3, 1L << 40),
            new SubmitRequest(1023, true, new byte[] { 1, 2, 3 }),
            .. queries.Select(query => new ReadRequest(7, false, query)),
            new WatchRequest(MetadataRequestKind.Watch, ulong.MaxValue, 1000),
            new WatchRequest(MetadataRequestKind.WatchThrough, 0, 0),
            new MemberRequest(MetadataRequestKind.AddMember, 3, Node),
            new MemberRequest(MetadataRequestKind.RemoveMember, 3, Node),
            new GiveLeadershipRequest(3, Node),
            new GiveLeadershipRequest(3, null),
            new SnapshotRequest(new byte[] { 1, 2, 3 }),
            new PromotionRequest(3, 5, 70, 1L << 40, [Node, new DataNodeId("n2", 1)]),
            new PromotionRequest(3, 0, 0, 0, []),
        ];
        int number = 0;
        foreach (var request in requests)
        {
            yield return new RemoteSample(
                $"{number++} {request.Kind}",
                MetadataRequestCodec.Encode(request),
                bytes => MetadataRequestCodec.TryDecode(bytes) is { } read ? MetadataRequestCodec.Encode(read) : null);
        }

        foreach (var answer in Answers(samples))
        {
            yield return answer;
        }
    }

    private static IEnumerable<RemoteSample> Answers(MetadataSamples samples)
    {
        var owningKey = new BucketRecord(new BucketId(7), "home", MetadataSamples.Time, "owner", "eu-1", 4);
        yield return new RemoteSample(
            "reply",
            new MetadataReply(ReplyStatus.NotLeader, Node, new byte[] { 1 }).Encode(),
            bytes => MetadataReply.TryDecode(bytes)?.Encode());
        yield return new RemoteSample(
            "outcome",
            ReplyCodec.Write(
                new CommandOutcome(MetadataError.None, samples.FullVersion(owningKey), owningKey, 77)).Finish(),
            bytes => ReplyCodec.TryReadOutcome(bytes) is { } read ? ReplyCodec.Write(read).Finish() : null);
        ShardRow[] rows = [new(new byte[] { 1 }, new byte[] { 2, 3 }), new(new byte[] { 4 }, null)];
        yield return new RemoteSample(
            "page",
            ReplyCodec.Write(new ShardPage(MetadataError.None, rows, IsTruncated: true, new byte[] { 9 })).Finish(),
            bytes => ReplyCodec.TryReadPage(bytes) is { } read ? ReplyCodec.Write(read).Finish() : null);
        BucketChange[] buckets = [new("home", new StoredBucket(owningKey, IsDeleting: true)), new("gone", null)];
        yield return new RemoteSample(
            "changes",
            ReplyCodec.Write(new SystemChangePage(1UL << 40, true, buckets, [new("s", 3), new("t", 0)])).Finish(),
            bytes => ReplyCodec.TryReadChanges(bytes) is { } read ? ReplyCodec.Write(read).Finish() : null);
        MetadataShardStatus[] shards =
        [
            new(0, MetadataRole.Leader, 3, Node, 9, 8, 7, 6, 5, [Node, new DataNodeId("n2", 1)]),
            new(1, MetadataRole.Candidate, 4, null, 0, 0, 0, 0, 0, []),
        ];
        yield return new RemoteSample(
            "status",
            StatusCodec.Write(new MetadataStatus(Node, shards)).Finish(),
            bytes => StatusCodec.TryRead(bytes) is { } read ? StatusCodec.Write(read).Finish() : null);
    }

    /// <summary>An encoded value, and how it is read and written again; null when it is refused.</summary>
    private sealed record RemoteSample(string Name, byte[] Bytes, Func<byte[], byte[]?> Reencode);
}
