using Ambry.Host.Connections;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Host;

public sealed class SaturationWatchTests : IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<string> _changes = [];
    private readonly SaturationWatch _watch;
    private TimeSpan _used;

    public SaturationWatchTests() => _watch = new SaturationWatch(() => new Saturation(_changes), () => _used, _time);

    public void Dispose() => _watch.Dispose();

    [Theory]
    [InlineData(64, 32, true)]
    [InlineData(64, 31, false)]
    [InlineData(65, 65, false)]
    public void Saturation_needs_both_the_rate_and_half_of_the_processors(int millis, int usedMillis, bool begins)
    {
        Window(millis, usedMillis);
        _changes.ShouldBeEmpty("the first window is not measured");

        Window(millis, usedMillis);

        _changes.ShouldBe(begins ? ["begin"] : []);
    }

    [Fact]
    public void Saturation_outlasts_a_slow_window_and_ends_without_another_request()
    {
        Window();
        Window();
        Window(millis: 200, usedMillis: 0);
        Window();
        _time.Advance(SaturationWatch.Hold - TimeSpan.FromMilliseconds(1));
        _changes.ShouldBe(["begin"]);

        _time.Advance(TimeSpan.FromMilliseconds(1));

        _changes.ShouldBe(["begin", "end"]);
    }

    [Fact]
    public void Reads_among_the_requests_prevent_saturation()
    {
        for (int i = 0; i < 50; i++)
        {
            Window();
            _watch.OnRead();
        }

        _changes.ShouldBeEmpty();
    }

    [Fact]
    public void A_read_ends_saturation_and_the_next_begins_only_after_a_pause()
    {
        Window();
        Window();

        _watch.OnRead();

        for (int i = 0; i < 12; i++)
        {
            Window();
        }

        _changes.ShouldBe(["begin", "end"]);
        Window();
        _changes.ShouldBe(["begin", "end", "begin"]);
    }

    [Fact]
    public void Disposal_ends_saturation_for_good()
    {
        Window();
        Window();

        _watch.Dispose();

        _time.Advance(SaturationWatch.Hold);
        Window();
        Window();
        _changes.ShouldBe(["begin", "end"]);
    }

    private void Window(int millis = 20, int usedMillis = 20)
    {
        _time.Advance(TimeSpan.FromMilliseconds(millis));
        _used += TimeSpan.FromMilliseconds(usedMillis);
        for (int i = 0; i < SaturationWatch.WindowRequests; i++)
        {
            _watch.OnPooledRequest();
        }
    }

    private sealed class Saturation : IDisposable
    {
        private readonly List<string> _changes;

        public Saturation(List<string> changes) => (_changes = changes).Add("begin");

        public void Dispose() => _changes.Add("end");
    }
}
