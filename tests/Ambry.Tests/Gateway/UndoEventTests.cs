using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Testing.Metadata;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>?undo&amp;event: deletions as events, newest first.</summary>
public sealed class UndoEventTests : GatewayTest
{
    private readonly FakeTimeProvider _time = new(GatewayWorld.Start);

    private InMemoryMetadataStore Store =>
        field ??= InMemoryMetadataStore.Create(new MetadataOptions { ShardCount = 3 }, time: _time);

    private protected override IMetadataStore Shards => Store;

    [Fact]
    public async Task An_event_ends_at_a_pause_and_sooner_at_another_folder()
    {
        await DeleteAsync("root", 0, "a/x/1", "a/x/2");
        await DeleteAsync("ann", 0, "a/x/3");
        await DeleteAsync("root", 9_000, "a/y/1");
        await DeleteAsync("root", 2_000, "b/1", "c");
        await DeleteAsync("root", 11_000, "d");

        var events = await AskAsync("GET", ("event", ""));

        events.Values("Objects").ShouldBe(["1", "2", "3", "1"]);
        events.Values("Folder").ShouldBe(["", "", "a/", "a/x/"]);
        events.Values("By").Select(name => name == "root").ShouldBe([true, true, true, false]);
        (await AskAsync("GET", ("event", ""), ("prefix", "a/y"))).Values("FirstKey").ShouldBe(["a/y/1"]);
    }

    [Fact]
    public async Task The_pages_have_each_deletion_once_and_no_later_one_after_an_earlier()
    {
        const int Count = TrashTimeline.PageRows + 1500;
        for (int i = 0; i < Count; i++)
        {
            await DeleteAsync("root", i % 500 == 0 ? 20_000 : i % 2, $"{i % 7}/{i}");
        }

        (List<string> times, int objects, int pages) = ([], 0, 0);
        for (string? until = "2100-01-01"; until is not null; pages++)
        {
            var page = await AskAsync("GET", ("event", ""), ("until", until));
            times.AddRange(page.Values("Until"));
            (objects, until) = (objects + page.Values("Objects").Sum(int.Parse), page.Value("NextUntil"));
        }

        (objects, pages > 1).ShouldBe((Count, true));
        times.ShouldBe(times.OrderDescending(StringComparer.Ordinal));
    }

    private protected override async Task PrepareAsync()
    {
        await Store.Trash.ConfigureAsync(isOn: true, TimeSpan.FromDays(1), null, default);
        await World.CreateBucketAsync();
        var root = World.Callers["root"] = World.Callers[GatewayWorld.AccessKey];
        const string Text = """{"Statement": {"Effect": "Allow", "Action": "s3:*", "Resource": "*"}}""";
        Policy.TryParse(Text, PolicyKind.Identity, out var policy, out _);
        World.Callers["ann"] = new(PrincipalKind.User, root.Account, "ann")
        {
            AccountNumber = root.AccountNumber,
            Policies = [new("own", policy!)],
        };
    }

    private async Task DeleteAsync(string by, int afterMilliseconds, params string[] keys)
    {
        _time.Advance(TimeSpan.FromMilliseconds(afterMilliseconds));
        World.Time.Advance(TimeSpan.FromMilliseconds(afterMilliseconds));
        foreach (string key in keys)
        {
            await World.PutAsync($"/bucket/{key}", key);
            (await World.SendAsync("DELETE", $"/bucket/{key}", accessKey: by)).Status.ShouldBe(204);
        }
    }

    private Task<Answer> AskAsync(string method, params (string, string)[] query) =>
        World.SendAsync(method, "/bucket", [("undo", ""), .. query]);
}
