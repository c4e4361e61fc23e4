using Ambry.Access;
using Ambry.Gateway;
using Ambry.Gateway.Scanning;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Access;

public sealed class FairSharesTests
{
    private static readonly CallerId Ann = User("ann");

    [Fact]
    public void Each_caller_leaves_half_and_the_root_has_its_own_pool()
    {
        var pool = new FairShares(8) { RootMax = 3 };

        "abcde".Select(name => TakeAll(pool, User($"{name}"))).ToList().ShouldBe([4, 2, 1, 1, 0]);
        TakeAll(pool, CallerId.Root).ShouldBe(3);
    }

    [Fact]
    public void A_tenants_users_leave_room_for_other_accounts()
    {
        var pool = new FairShares(8);

        "abcde".Sum(name => TakeAll(pool, new("111122223333", $"{name}"))).ShouldBe(6);
        TakeAll(pool, Ann).ShouldBe(1);
    }

    [Fact]
    public async Task A_caller_waits_in_order_and_only_behind_itself()
    {
        var pool = new FairShares(100);
        using var stop = new CancellationTokenSource();
        var held = pool.TryTake(Ann, 40).ShouldNotBeNull();
        var large = pool.TakeAsync(Ann, 40, stop.Token);
        var small = pool.TakeAsync(Ann, 1, CancellationToken.None);
        var last = pool.TakeAsync(Ann, 40, CancellationToken.None);

        pool.TryTake(Ann).ShouldBeNull();
        pool.TryTake(User("bob"), 20).ShouldNotBeNull().Dispose();
        await stop.CancelAsync();
        (await large).ShouldBeNull();
        (await small).ShouldNotBeNull().Dispose();
        last.IsCompleted.ShouldBeFalse();
        held.Dispose();
        held.Dispose();
        (await last).ShouldNotBeNull().Dispose();
        TakeAll(pool, Ann).ShouldBe(50);
    }

    [Fact]
    public void Keys_that_the_root_hands_out_do_not_take_its_place()
    {
        var root = new Principal(PrincipalKind.Account, "", "") { AccountNumber = GatewayOptions.DefaultAccountId };

        CallerId.Of(root).IsRoot.ShouldBeTrue();
        CallerId.Of(root with { IsServiceAccount = true }).IsRoot.ShouldBeFalse();
        CallerId.Of(root with { IssuedAt = DateTimeOffset.UnixEpoch, StartedBy = CallerId.Root })
            .IsRoot.ShouldBeFalse();
    }

    [Fact]
    public void A_user_with_many_buckets_leaves_scan_slots_and_the_last_is_the_roots()
    {
        var slots = new ScanSlots(16);

        (Take(Ann, "a"), Take(Ann, "b")).ShouldBe((8, 0));
        "cdef".Sum(name => Take(User($"{name}"), $"{name}")).ShouldBe(7);
        Take(CallerId.Root, "a").ShouldBe(1);

        int Take(CallerId who, string bucket) => Enumerable.Range(0, 20).Count(
            _ => slots.TryTake(new(new("av"), bucket, null, "", _ => new IOException()) { Caller = who }));
    }

    private static CallerId User(string name) => CallerId.Root with { User = name };

    private static int TakeAll(FairShares pool, CallerId who) =>
        Enumerable.Range(0, 200).Count(_ => pool.TryTake(who) is not null);
}
