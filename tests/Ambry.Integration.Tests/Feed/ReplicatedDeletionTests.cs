using Amazon.S3.Model;
using Ambry.Feed.Delivery;
using Ambry.Feed.Failures;
using Ambry.Integration.Tests.Support;
using Ambry.Testing;

namespace Ambry.Integration.Tests.Feed;

[Collection(nameof(FeedStores))]
public sealed class ReplicatedDeletionTests(FeedStores stores) : IAsyncLifetime, IAsyncDisposable
{
    private readonly SteppedReplication _pair = new(stores.Here, stores.There);

    public Task InitializeAsync() => _pair.StartAsync();

    public ValueTask DisposeAsync() => _pair.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    /// <summary>The first seeds leave a spare marker and a spare copy.</summary>
    [Theory]
    [InlineData(false, 5)]
    [InlineData(true, 1)]
    public async Task Random_histories_end_with_the_same_current_object_and_no_deleted_content(
        bool hidesStatus, int first)
    {
        _pair.Relay.HidesStatus = hidesStatus;
        foreach (int seed in Enumerable.Range(first, TestForm.Count(2, 150)))
        {
            var (key, dice, story) = ($"seed-{seed}.", new Random(seed), new List<string>());
            await PlayAsync(key, dice, story);
            for (List<S3ObjectVersion> left; (left = await CompareAsync(key, story)) is not [];)
            {
                int place = dice.Next(2) * dice.Next(left.Count);
                story.Add($"delete {place} and send");
                await _pair.DeleteAsync(key, left[place].VersionId);
                await SendAsync(key);
            }
        }
    }

    [Fact]
    public async Task A_spare_marker_does_not_hide_an_undeleted_object()
    {
        string old = await _pair.PutAsync("a", "old");
        await _pair.PutAsync("a", "kept");
        string marker = await _pair.DeleteAsync("a");
        await ResendOldestAsync("a");

        await _pair.DeleteAsync("a", old);
        await _pair.DeleteAsync("a", marker);
        await SendAsync("a");

        await CompareAsync("a", []);
    }

    [Fact]
    public async Task Without_a_status_a_deletion_removes_both_copies_but_not_that_of_a_client()
    {
        _pair.Relay.HidesStatus = true;
        await _pair.PutAsync("a", "old");
        string id = await _pair.PutAsync("a", "twice");
        await ResendOldestAsync("a");
        var before = await _pair.ListAsync(stores.There, "a");
        var own = await stores.There.S3.CopyObjectAsync(_pair.Name, "a", before[0].VersionId, _pair.Name, "a");

        await _pair.DeleteAsync("a", id);
        await SendAsync("a");

        (await _pair.ListAsync(stores.There, "a")).Select(one => one.VersionId)
            .ShouldBe([own.VersionId, before[1].VersionId]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_repeated_deletion_spares_the_copy_of_a_client(bool hidesStatus)
    {
        _pair.Relay.HidesStatus = hidesStatus;
        string id = await _pair.PutAsync("a", "copied");
        await SendAsync("a");
        string replica = (await _pair.ListAsync(stores.There, "a"))[0].VersionId;
        var own = await stores.There.S3.CopyObjectAsync(_pair.Name, "a", replica, _pair.Name, "a");
        await _pair.DeleteAsync("a", id);
        var items = await _pair.ReadAsync("a");

        await SteppedReplication.SendAsync([.. items, .. items]);

        (await _pair.ListAsync(stores.There, "a")).ShouldHaveSingleItem().VersionId.ShouldBe(own.VersionId);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_unanswered_upload_that_arrives_late_does_not_stay_current(bool isDeleted)
    {
        await _pair.PutAsync("a", "old");
        _pair.Relay.LosesAnswer = () => true;
        await Should.ThrowAsync<IOException>(() => SendAsync("a"));
        _pair.Relay.LosesAnswer = () => false;
        await (isDeleted ? _pair.DeleteAsync("a") : _pair.PutAsync("a", "newer"));
        await SendAsync("a");
        var before = await _pair.ListAsync(stores.There, "a");
        await SteppedReplication.SendAsync(_pair.TakeLooks("a", TimeSpan.FromMinutes(1)));

        // A copy keeps the mark, as the late request has it.
        await stores.There.S3.CopyObjectAsync(_pair.Name, "a", before[^1].VersionId, _pair.Name, "a");
        await SteppedReplication.SendAsync(_pair.TakeLooks("a", TimeSpan.FromHours(1)));

        var after = await _pair.ListAsync(stores.There, "a");
        (after.Count, after[0].ETag).ShouldBe((before.Count + 2, before[0].ETag));
        _pair.TakeLooks("a", TimeSpan.FromHours(2)).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_row_of_deletions_sends_nothing_again()
    {
        await _pair.PutAsync("a", "kept");
        string[] ids = [await _pair.DeleteAsync("a"), await _pair.PutAsync("a", "x"), await _pair.DeleteAsync("a")];
        await SendAsync("a");

        await Task.WhenAll(ids.Select(id => _pair.DeleteAsync("a", id)));
        await SendAsync("a");

        (await _pair.ListAsync(stores.There, "a")).ShouldHaveSingleItem();
    }

    [Fact]
    public async Task A_deletion_that_an_earlier_release_has_passed_is_pending_and_arrives()
    {
        string id = await _pair.PutAsync("a", "one");
        await SendAsync("a");
        await _pair.DeleteAsync("a", id);
        await _pair.ReadAsync("a");

        _pair.Relay.LosesAnswer = () => true;
        await _pair.DefineAsync(isOfThisRelease: false);

        (await FeedStores.ControlAsync(stores.Here, 0, "replication", "status", _pair.Name)).ShouldContain("1 pending");
        _pair.Relay.LosesAnswer = () => false;
        await Poll.UntilAsync(async () => await _pair.ListAsync(stores.There, "a") is [], Poll.Limit, "a copy stays");
    }

    [Fact]
    public async Task A_deletion_is_not_skipped_while_a_worker_would_meet_it_again()
    {
        string id = await _pair.PutAsync("a", "1");
        await SendAsync("a");
        await _pair.StoreReaderAsync("a");
        await _pair.DeleteAsync("a", id);
        TargetItem deletion = (await _pair.ReadAsync("a")).ShouldHaveSingleItem();
        deletion.Cause = "refused";
        await deletion.RecordFailureAsync(default);

        (await _pair.SkipAllAsync()).ShouldHaveSingleItem().State.ShouldBe(ItemState.SetAside);

        await _pair.StoreReaderAsync("a");
        (await _pair.SkipAllAsync()).ShouldHaveSingleItem().State.ShouldBe(ItemState.Skipped);
        (await _pair.SkipAllAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_skip_names_a_held_deletion_that_has_no_letter_yet()
    {
        string id = await _pair.PutAsync("a", "1");
        await SendAsync("a");
        await _pair.StoreReaderAsync("a");
        await _pair.DeleteAsync("a", id);

        FailedItem left = (await _pair.SkipAllAsync(holdsDeletions: true)).ShouldHaveSingleItem();

        (left.VersionId, left.State).ShouldBe((id, ItemState.SetAside));
    }

    [Fact]
    public async Task Dropped_deletions_fail_the_status_until_an_operator_skips_them()
    {
        // Other tests read the first store's feed from its start.
        var (here, there) = (stores.There, stores.Here);
        await using var pair = new SteppedReplication(here, there);
        await pair.StartAsync();
        string[] ids = [await pair.PutAsync("a", "1"), await pair.PutAsync("a", "2"), await pair.PutAsync("a", "3")];
        await SteppedReplication.SendAsync(await pair.ReadAsync("a"));
        string surplus = (await pair.ListAsync(there, "a"))[^1].VersionId;
        await pair.DeleteAsync("a", ids[0]);
        for (int shard = 0; shard < pair.Feed.ShardCount;)
        {
            shard += await pair.Feed.TrimAsync(shard, DateTimeOffset.UnixEpoch, bytesMax: 0, default) == 0 ? 1 : 0;
        }

        await pair.DeleteAsync("a", ids[1]);
        pair.Relay.LosesAnswer = () => true;
        await pair.DefineAsync(isOfThisRelease: true);

        (await RunAsync(1, "replication", "status")).ShouldMatch("1 pending .* 1 failed");
        pair.Relay.LosesAnswer = () => false;
        await Poll.UntilAsync(async () => await pair.ListAsync(there, "a") is [_, _], Poll.Limit, "a copy stays");
        await Poll.UntilAsync(
            async () => (await RunAsync(1, "replication", "status")).Contains("0 pending", StringComparison.Ordinal),
            Poll.Limit,
            "the reader is not stored");
        await RunAsync(0, "replication", "resync");
        await RunAsync(1, "target", "retry");
        (await RunAsync(1, "replication", "status")).ShouldContain("may not have arrived");
        (await FeedStores.ControlAsync(here, 1, "status")).ShouldContain($"target items {pair.Name}");
        (await RunAsync(1, "target", "items", "--bucket", pair.Name)).Split('\n')
            .Where(line => line.Contains("only the destination", StringComparison.Ordinal))
            .ShouldHaveSingleItem().ShouldContain(surplus);
        await RunAsync(0, "target", "skip", "--bucket", pair.Name);
        await RunAsync(0, "replication", "status");
        (await pair.ListAsync(there, "a")).Count.ShouldBe(2);

        Task<string> RunAsync(int exit, params string[] words) =>
            FeedStores.ControlAsync(here, exit, [.. words, pair.Name]);
    }

    private async Task SendAsync(string key) => await SteppedReplication.SendAsync(await _pair.ReadAsync(key));

    private async Task ResendOldestAsync(string key)
    {
        await SendAsync(key);
        await LoseAsync(key, count => count - 1);
        await SteppedReplication.SendAsync(await _pair.ResyncAsync(key));
    }

    private async Task LoseAsync(string key, Func<int, int> choose)
    {
        if (await _pair.ListAsync(stores.There, key) is [_, ..] copies)
        {
            await stores.There.S3.DeleteObjectAsync(_pair.Name, key, copies[choose(copies.Count)].VersionId);
        }
    }

    /// <summary>Clients go on while items wait, and between the attempts of an item.</summary>
    private async Task PlayAsync(string key, Random dice, List<string> story)
    {
        var (ids, queue) = (new List<string>(), new List<TargetItem>());
        for (int step = 0; step < 12; step++)
        {
            var (roll, place) = (dice.Next(10), dice.Next(ids.Count));
            if (roll < 5 || ids is [])
            {
                story.Add(roll < 3 ? $"put {step}" : "marker");
                ids.Insert(0, await (roll < 3 ? _pair.PutAsync(key, new('x', step + 1)) : _pair.DeleteAsync(key)));
            }
            else if (roll < 7)
            {
                story.Add($"delete {place}");
                await _pair.DeleteAsync(key, ids[place]);
                ids.RemoveAt(place);
            }
            else
            {
                await LoseAsync(key, count => place = dice.Next(count));
                story.Add($"lose {place} and resync");
                queue.AddRange(await _pair.ResyncAsync(key));
            }

            queue.AddRange(await _pair.ReadAsync(key));
            int answers = dice.Next(2) == 0 ? dice.Next(8) : int.MaxValue;
            _pair.Relay.LosesAnswer = () => answers-- <= 0;
            while (queue is [var item, ..]
                && (item.Cause = (await Record.ExceptionAsync(() => item.SendAsync(false, default)))?.Message) is null)
            {
                queue.RemoveAt(0);
            }

            story.Add($"({queue.Count} wait)");
        }

        _pair.Relay.LosesAnswer = () => false;
        await SteppedReplication.SendAsync(queue);
    }

    /// <summary>Returns the source's versions.</summary>
    private async Task<List<S3ObjectVersion>> CompareAsync(string key, List<string> story)
    {
        var (here, there) = (await _pair.ListAsync(stores.Here, key), await _pair.ListAsync(stores.There, key));
        string why = $"{key} {string.Join(", ", story)}; here {Show(here)}; there {Show(there)}";
        (there.FirstOrDefault()?.ETag).ShouldBe(here.FirstOrDefault()?.ETag, why);
        there.Select(one => one.ETag).OfType<string>().ShouldBeSubsetOf(here.Select(one => one.ETag), why);
        return here;

        static string Show(List<S3ObjectVersion> all) =>
            string.Join(' ', all.Select(one => one.IsDeleteMarker == true ? "marker" : $"{one.Size - 1}"));
    }
}
