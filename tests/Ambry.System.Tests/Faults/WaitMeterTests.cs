using Ambry.Faults.Load;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.SystemTests.Faults;

public sealed class WaitMeterTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_wait_belongs_to_the_fault_that_was_there_for_most_of_it()
    {
        var meter = new WaitMeter(_time);
        long start = _time.GetTimestamp();
        _time.Advance(TimeSpan.FromSeconds(1));
        meter.Begin("kill");
        _time.Advance(TimeSpan.FromSeconds(5));
        meter.Begin("pause");
        _time.Advance(TimeSpan.FromSeconds(2));
        meter.Note(isWrite: true, start);
        meter.Note(isWrite: true, _time.GetTimestamp());
        meter.Note(isWrite: false, _time.GetTimestamp());

        meter.Result.ShouldBe(
        [
            ("kill", new Waits(0, default, 1, TimeSpan.FromSeconds(8))),
            ("pause", new Waits(1, default, 1, default)),
        ]);
    }

    [Fact]
    public void The_wait_of_a_struck_machines_own_clients_is_kept_apart()
    {
        var first = new S3Endpoint(new Uri("http://127.0.0.1:1"), "region", "key", "secret") { Node = "one" };
        using var clients = new ClientGroups([first, first with { Node = "two" }], failsOver: false, _time);
        clients.Begin("kill", "one");
        long start = _time.GetTimestamp();
        _time.Advance(TimeSpan.FromSeconds(2));
        clients.Of(1).Waits.Note(isWrite: false, start);
        _time.Advance(TimeSpan.FromSeconds(7));
        clients.Of(0).Waits.Note(isWrite: true, start);

        clients.LongestOf(["kill"]).ShouldBe(TimeSpan.FromSeconds(2));
        clients.LongestOf(["kill, own clients"]).ShouldBe(TimeSpan.FromSeconds(9));
    }

    [Fact]
    public void Silence_lasts_until_somebody_is_answered()
    {
        var meter = new WaitMeter(_time);
        _time.Advance(TimeSpan.FromSeconds(3));
        meter.Silence.ShouldBe(TimeSpan.FromSeconds(3));

        meter.Note(isWrite: false, _time.GetTimestamp());

        meter.Silence.ShouldBe(TimeSpan.Zero);
    }
}
