using System.Buffers.Text;
using System.Text;
using Ambry.Admin;
using Ambry.Admin.Handlers;
using Ambry.Gateway.Events;
using Ambry.Metadata.Feed;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Listing;
using Ambry.Testing.Metadata;

namespace Ambry.Integration.Tests.Mutation;

/// <summary>The positions that clients hand back, each as text and as the bytes below its base64.</summary>
internal static class CursorSamples
{
    public static async Task<MutationTarget> CreateAsync(InMemoryMetadataStore store)
    {
        ChangeFeed feed = store.Feed;
        await feed.EnableAsync(default);
        FeedCursor first = await feed.GetHeadAsync(default);
        await feed.MarkAsync(default);
        await feed.MarkAsync(default);
        return new(
            fault => fault is FeedCursorException or S3Exception or AdminException
                or FormatException { Source: "Ambry.Gateway" },
            [
                .. Both("first cursor", $"{first}", text => FollowAsync(feed, text, null)),
                .. Both("last cursor", $"{await feed.GetHeadAsync(default)}", text => FollowAsync(feed, text, null)),
                new("time", "2030-01-31T08:00:00+01:00", bytes => FollowAsync(feed, null, TextOf(bytes))),
                .. Both("token", ContinuationToken.Encode("a/b"u8), Parsing(ContinuationToken.Decode)),
                .. Both("failed items", Base64Url.EncodeToString("1/27/b/a/b"u8), Parsing(TargetItemHandlers.Parse)),
                new("report", "1.AQIDBA", bytes => Parsing(text => ReplicationReports.Parse(text, 3))(TextOf(bytes))),
                .. Both(
                    "version marker",
                    VersionIds.Format(7, Guid.AllBitsSet),
                    text => Task.FromResult(VersionIds.TryParse(text, out _))),
                .. Both(
                    "upload marker",
                    UploadIds.Format(Guid.AllBitsSet),
                    text => Task.FromResult(UploadIds.TryParse(text, out _))),
            ]);
    }

    private static string TextOf(byte[] bytes) => Encoding.UTF8.GetString(bytes);

    private static Func<string, Task<bool>> Parsing<T>(Func<string, T> parse) =>
        text => Task.FromResult(parse(text) is not null);

    private static Sample[] Both(string name, string valid, Func<string, Task<bool>> read) =>
    [
        new(name, valid, bytes => read(TextOf(bytes))),
        new($"bytes of {name}", Base64Url.DecodeFromChars(valid), bytes => read(Base64Url.EncodeToString(bytes))),
    ];

    private static async Task<bool> FollowAsync(ChangeFeed feed, string? cursor, string? since)
    {
        FeedCursor start = await FeedSelection.FindStartAsync(feed, cursor, since, default);
        for (int shard = 0; shard < feed.ShardCount; shard++)
        {
            var page = await feed.ReadAsync(shard, start.Positions[shard], waits: false, default);
            Assert.Equal(CursorFault.None, page.Fault);
        }

        return true;
    }
}
