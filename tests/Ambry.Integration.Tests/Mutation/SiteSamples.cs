using System.Buffers.Text;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Sites;
using Ambry.Objects;
using Ambry.Sites;
using Ambry.Sites.Group;
using Ambry.Sites.Wire;
using Ambry.Testing.Metadata;
using Ambry.Testing.Simulation;
using Ambry.Testing.Simulation.Sites;

namespace Ambry.Integration.Tests.Mutation;

/// <summary>
/// A peer's requests, each to the primary of a new simulated group; that site's replies; and frames of content.
/// </summary>
internal static class SiteSamples
{
    private static readonly byte[] Key = [.. "key"u8];

    public static MutationTarget Create()
    {
        List<Sample> samples = [];
        InGroup(async site =>
        {
            foreach ((string operation, byte[] request) in await ListRequestsAsync(site))
            {
                samples.Add(new($"{operation} request", request, bytes => AskAsync(operation, bytes)) { Weight = 1 });
                byte[] reply = await AnswerAsync(site, operation, request);
                samples.Add(new($"{operation} reply", reply, bytes => ReadReplyAsync(operation, bytes)));
            }
        });
        byte[] invitation = SiteJson.Write(new("c", "secret", "a", ["a:9002"]), SiteJson.Default.Invitation);
        samples.Add(new("invitation", invitation, bytes => Task.FromResult(
            Invitation.Parse($"ambry-site-{Base64Url.EncodeToString(bytes)}").Addresses.All(one => one.Length > 0))));
        return new(IsRefusal, samples);
    }

    private static bool IsRefusal(Exception fault) => fault is IOException or InvalidDataException;

    private static void InGroup(Func<SimulatedSite, Task> body) => SiteWorld.Run(
        seed: 1,
        async world =>
        {
            SimulatedSite site = await world.FoundAsync();
            await site.Node.Joins.InviteAsync("c", site.Name, default);
            await new Membership(site.Services)
                .ChangeAsync(group => group.With(new(2, "b", "b", ["away"], 0, false)), default);
            world.Network.Listeners["b"] = site;
            await site.PutAsync(SiteWorld.Locked, "key", 20, new ObjectLock(LegalHold: true).AddTo([]));
            await site.PutAsync(SiteWorld.Plain, "key", 20);
            await site.DeleteAsync(SiteWorld.Plain, "key");
            await body(site);
            await site.StopAsync();
        });

    private static async Task<(string, byte[])[]> ListRequestsAsync(SimulatedSite site)
    {
        BucketRecord record = site.Store.BucketCache.Find(SiteWorld.Locked)!;
        ObjectVersion version = (await site.FindAsync(SiteWorld.Locked, "key")).Value!.Version;
        var (bucket, now) = (BucketKey.Of(record), site.Clock.GetUtcNow());
        var name = new VersionKey(bucket, Key, version.Number);
        string tail = $"{await site.Store.Feed.GetTailAsync(default)}";
        var header = new SiteHeader(now, 0, false, new(0, 0, now), new(0, 1, now));
        var content = new ContentRequest([new(name, version.ReferenceId, 1, 19)]);
        return
        [
            Of(SiteCalls.Pull, new(tail, OfRemovals: false, 0)),
            Of(SiteCalls.Pull, new(tail, OfRemovals: true, 1)),
            Of(SiteCalls.Scan, new(OfRemovals: false, bucket.Name, [1], 1)),
            Of(SiteCalls.Scan, new(OfRemovals: true)),
            Of(SiteCalls.Find, new([name])),
            Of(PeerHolds.Call, new(bucket, [new(Key, version.Number)])),
            Of(SiteCalls.Control, new(null, OfAll: true, (await site.ReadViewAsync()).Group)),
            Of(SiteCalls.Change, new(ChangeKind.Setting, SharedNames.MasterKeyPrefix + "k", Key, [])),
            Of(SiteCalls.Change, new(ChangeKind.CreateBucket, "new", Created: BucketState.Of(record))),
            Of(SiteCalls.Change, new(ChangeKind.BucketSetting, "tags", Key, Bucket: bucket)),
            Of(SiteCalls.Copied, new(1, 1, 1)),
            Of(SiteCalls.Bucket, new(bucket, BucketStep.Hold, Guid.AllBitsSet)),
            Of(SiteCalls.Join, new("c", "secret", "c:9002")),
            (SiteCalls.Progress.Name, header.AddTo("{}"u8)),
            (SiteCalls.Content, SiteJson.Write(content, SiteJson.Default.ContentRequest)),
        ];

        static (string, byte[]) Of<TRequest, TReply>(SiteCall<TRequest, TReply> call, TRequest request) =>
            (call.Name, SiteJson.Write(request, call.Request));
    }

    private static async Task<byte[]> AnswerAsync(SimulatedSite site, string operation, byte[] request)
    {
        bool joins = operation == SiteCalls.Join.Name;
        if (joins)
        {
            await site.Services.ChangeAsync(
                OpenInvitation.SettingOf("c"),
                SiteJson.Default.OpenInvitation,
                open => open! with { SecretHash = Invitation.HashOf("secret") },
                default);
        }

        using var reply = new MemoryStream();
        await site.Node.Service.AnswerAsync(joins ? "c" : "b", operation, request, reply, default);
        return reply.ToArray();
    }

    /// <summary>After any request, the site must still read the state that it has stored.</summary>
    private static Task<bool> AskAsync(string operation, byte[] request)
    {
        Task? answering = null;
        InGroup(async site =>
        {
            await Lanes.EndOfAsync(answering = AnswerAsync(site, operation, request));
            Assert.Null(await Record.ExceptionAsync(() => site.Node.ReadReportAsync(default).AsTask()));
        });
        return answering!.Exception is { } fault
            ? Task.FromException<bool>(fault.InnerExceptions[0])
            : Task.FromResult(true);
    }

    private static async Task<bool> ReadReplyAsync(string operation, byte[] reply)
    {
        if (operation == SiteCalls.Content)
        {
            return await ContentFrames.ReadAsync(new MemoryStream(reply), new byte[64], default) > 0;
        }

        PeerContact.After(null, SiteHeader.Find(reply), DateTimeOffset.UnixEpoch, TimeSpan.FromSeconds(1));
        return operation switch
        {
            "pull" or "scan" or "find" => Merge(SiteJson.Read(reply, SiteCalls.Pull.Reply)),
            "control" => Use(SiteJson.Read(reply, SiteCalls.Control.Reply)),
            "join" => Use(SiteJson.Read(reply, SiteCalls.Join.Reply).Group),
            "progress" => Use(SiteJson.Read(reply, SiteCalls.Progress.Reply)),
            "change" => SiteJson.Read(reply, SiteCalls.Change.Reply) is not null,
            "held" => SiteJson.Read(reply, PeerHolds.Call.Reply) is not null,
            _ => SiteJson.Read(reply, SiteJson.Default.Answer) is not null,
        };
    }

    private static bool Use(SiteGroup group) => group.Merge(group).Members.All(one => one.Addresses[0].Length > 0);

    private static bool Use(SiteProgress progress) =>
        progress.Merged.Values.Append(progress.Heads).All(cursor => FeedCursor.TryParse(cursor)!.Positions.Length > 0);

    private static bool Use(ControlPage page) => Use(page.Group)
        && page.Buckets.All(one => one.State?.ToSeed(one.Name) is not null)
        && page.Settings.All(one => SharedNames.RankOf(one.Name) >= 0);

    private static bool Merge(SitePage page)
    {
        OneThread.Run(async () =>
        {
            await using var store = InMemoryMetadataStore.Create(new MetadataOptions { ShardCount = 1 });
            var now = DateTimeOffset.UnixEpoch;
            BucketRecord bucket = (await store.CreateBucketAsync(new("b", "o", "r", 0, now), default)).Bucket!;
            await store.Sites.JoinAsync(2, default);
            foreach (SiteEntry entry in page.Entries)
            {
                var key = new ObjectKey(entry.Key);
                if (page.Heads is not null)
                {
                    await store.Sites.MergeAsync(bucket, key, SiteCodec.DecodeTombstone(entry.State), now, default);
                    continue;
                }

                ObjectVersion version = SiteCodec.DecodeVersion(entry.State);
                Assert.True(SiteContent.StoredBytesOf(version) >= 0);
                await store.Sites.MergeAsync(bucket, key, version, null, now, default);
            }
        });
        return !page.Standing.IsTooOldFor(page.Standing);
    }
}
