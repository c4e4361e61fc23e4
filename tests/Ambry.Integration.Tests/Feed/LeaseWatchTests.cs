using Ambry.Feed.Delivery;
using Ambry.Metadata.Feed;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Feed;

public sealed class LeaseWatchTests
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(30);
    private static readonly FeedReader Suspended = new("hook", default) { LeaseEnd = FeedReader.Suspended };

    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(1UL, false, 24, true)]
    [InlineData(1UL, false, 26, false)]
    [InlineData(1UL, true, 1, false)]
    [InlineData(2UL, false, 1, false)]
    public void A_suspended_lease_ends_only_when_work_has_waited(ulong system, bool hasRecords, int hours, bool stays)
    {
        var watch = new LeaseWatch(_time, Lease);
        watch.IsHeld(Suspended with { LeaseEnd = _time.GetUtcNow() + Lease }, 1, false).ShouldBeTrue();
        _time.Advance(TimeSpan.FromHours(hours));

        watch.IsHeld(Suspended, system, hasRecords).ShouldBeTrue();
        _time.Advance(Lease / 2);

        watch.IsHeld(Suspended, system, hasRecords).ShouldBe(stays);
    }

    [Fact]
    public void A_new_process_takes_a_suspended_lease_unless_its_worker_renews_it()
    {
        var watch = new LeaseWatch(_time, Lease);
        watch.IsHeld(Suspended, 1, false).ShouldBeTrue();
        _time.Advance(Lease / 2);
        watch.IsHeld(Suspended, 1, false).ShouldBeFalse();

        watch.IsHeld(Suspended with { LeaseEnd = _time.GetUtcNow() + Lease }, 1, false).ShouldBeTrue();
        _time.Advance(2 * Lease);

        watch.IsHeld(Suspended, 1, false).ShouldBeTrue();
    }
}
