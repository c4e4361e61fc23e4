using System.Diagnostics.Metrics;
using Ambry.Feed;
using Ambry.Feed.Delivery;
using Ambry.Protocol;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Feed;

public sealed class TargetRetriesTests : IDisposable
{
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(3);

    private readonly FakeTimeProvider _time = new();
    private readonly Meter _meter = new("test");
    private readonly TargetRetries _retries;

    public TargetRetriesTests()
    {
        var services = new FeedServices(
            null!, null!, null!, null!, new(_meter, _time), new RandomIdSource(), _time, NullLogger.Instance);
        _retries = new TargetRetries(services, "target", new AttemptLimits(32, _time));
    }

    public void Dispose() => _meter.Dispose();

    [Fact]
    public async Task Items_with_nothing_to_send_do_not_delay_the_probe_that_ends_an_outage()
    {
        await BeginOutageAsync();
        (await TakeTurnAsync()).ShouldBeTrue();

        for (int item = 0; item < 100; item++)
        {
            await SendNothingAsync();
            (await TakeTurnAsync()).ShouldBeFalse($"item {item} has cost a pause");
        }

        await FailAsync();
        (await TakeTurnAsync()).ShouldBeTrue();
    }

    [Fact]
    public async Task An_item_with_nothing_to_send_ends_the_pause_that_the_next_one_has_begun()
    {
        await BeginOutageAsync();
        Task next = _retries.WaitForTurnAsync(null, default);
        next.IsCompleted.ShouldBeFalse();

        await SendNothingAsync();

        await next.WaitAsync(TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task An_answer_ends_an_outage_only_with_an_attempt_that_does_not_fail()
    {
        await BeginOutageAsync();
        _retries.NoteAnswer();
        await FailAsync();
        await SendNothingAsync();
        _retries.Fault.ShouldBe("cut");

        _retries.NoteAnswer();
        await SendNothingAsync();

        _retries.Fault.ShouldBeNull();
        (await TakeTurnAsync()).ShouldBeFalse();
        (await TakeTurnAsync()).ShouldBeFalse();
    }

    private async Task BeginOutageAsync()
    {
        for (int probe = 0; probe < 10; probe++)
        {
            await TakeTurnAsync();
            await FailAsync();
        }
    }

    /// <summary>Returns whether the turn needed a pause.</summary>
    private async Task<bool> TakeTurnAsync()
    {
        Task turn = _retries.WaitForTurnAsync(null, default);
        bool pauses = !turn.IsCompleted;
        _time.Advance(pauses ? PauseMax : TimeSpan.Zero);
        await turn;
        return pauses;
    }

    private Task<Attempt> SendNothingAsync() => _retries.AttemptAsync(() => Task.FromResult(false), false, default);

    private async Task FailAsync() => _retries.Failed(
        null, await _retries.AttemptAsync(() => throw new TargetAwayException(new IOException("cut")), true, default));
}
