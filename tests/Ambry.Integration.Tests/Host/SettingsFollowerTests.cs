using Ambry.Node.MetadataStore;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Host;

public sealed class SettingsFollowerTests
{
    private readonly MemorySettings _settings = new();
    private int _a;
    private int _b;

    [Fact]
    public async Task Each_part_is_told_once_at_first_and_then_of_its_own_names()
    {
        SettingsFollower follower = Create();
        Task<int> run = follower.RunOnceAsync(default).AsTask();
        (_a, _b).ShouldBe((1, 1));

        await _settings.PutAsync("b/1", default, null, default);
        (await run).ShouldBe(1);
        (_a, _b).ShouldBe((2, 2));

        run = follower.RunOnceAsync(default).AsTask();
        await _settings.PutAsync("b/2", default, null, default);
        await run;
        (_a, _b).ShouldBe((2, 3));
    }

    [Fact]
    public async Task A_part_is_told_which_names_are_new_until_it_has_read_them()
    {
        var told = new List<string>();
        int failures = 0;
        var follower = new SettingsFollower(_settings, NullLogger.Instance);
        follower.Add("a", (names, _) =>
        {
            told.Add(names is null ? "all" : string.Join(' ', names.Order(StringComparer.Ordinal)));
            return --failures >= 0 ? throw new IOException("not now") : ValueTask.CompletedTask;
        });
        await _settings.PutAsync("a/1", default, null, default);
        (await follower.RunOnceAsync(default)).ShouldBe(1);

        failures = 1;
        await _settings.PutAsync("a/2", default, null, default);
        (await follower.RunOnceAsync(default)).ShouldBe(0);
        await _settings.PutAsync("a/3", default, null, default);
        (await follower.RunOnceAsync(default)).ShouldBe(1);

        told[0].ShouldBe("all");
        told.ShouldContain("a/2");
        told[^1].ShouldEndWith("a/3");
        told.Count(line => line == "a/2").ShouldBe(2, "what it could not read it is told again");
    }

    [Fact]
    public async Task What_could_not_be_read_is_read_again_without_another_change()
    {
        SettingsFollower follower = Create();
        _settings.IsDown = true;
        (await follower.RunOnceAsync(default)).ShouldBe(0);

        _settings.IsDown = false;
        await _settings.PutAsync("x", default, null, default);
        await follower.RunOnceAsync(default);
        (_a, _b).ShouldBe((2, 2));
    }

    [Fact]
    public async Task A_part_that_fails_is_told_again_and_keeps_others_from_nothing()
    {
        int failures = 1;
        var follower = new SettingsFollower(_settings, NullLogger.Instance);
        follower.Add("a", (_, _) => --failures >= 0 ? throw new IOException("not now") : Count(ref _a));
        follower.Add("b", (_, _) => Count(ref _b));
        await _settings.PutAsync("a/1", default, null, default);

        (await follower.RunOnceAsync(default)).ShouldBe(0);
        (await follower.RunOnceAsync(default)).ShouldBe(1);

        _a.ShouldBeGreaterThan(0);
        _b.ShouldBeGreaterThan(0);
    }

    [Fact]
    public async Task A_stop_ends_the_wait()
    {
        using var stop = new CancellationTokenSource();
        Task<int> run = Create().RunOnceAsync(stop.Token).AsTask();
        await stop.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(async () => await run);
    }

    private static ValueTask Count(ref int told)
    {
        told++;
        return ValueTask.CompletedTask;
    }

    private SettingsFollower Create()
    {
        var follower = new SettingsFollower(_settings, NullLogger.Instance);
        follower.Add("a", (_, token) => ReadAsync(() => _a++, token));
        follower.Add("b", (_, token) => ReadAsync(() => _b++, token));
        return follower;
    }

    private async ValueTask ReadAsync(Action count, CancellationToken token)
    {
        await _settings.ListAsync("", token);
        count();
    }
}
