using System.Net;
using Ambry.Gateway.Pipeline;
using Ambry.Identity.Sts;
using Ambry.WebConsole.Sessions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.WebConsole;

public sealed class SignInTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;
    private static readonly IPAddress Guesser = IPAddress.Parse("192.0.2.1");

    private readonly SignInLimiter _limiter = new();

    [Fact]
    public void Guesses_at_a_key_stop_for_a_minute_and_do_not_lock_its_owner_out()
    {
        Enumerable.Range(0, 100).Count(_ => _limiter.TryBegin(Guesser, "key", Now)).ShouldBe(5);

        _limiter.TryBegin(IPAddress.Parse("192.0.2.2"), "key", Now).ShouldBeTrue();
        _limiter.TryBegin(Guesser, "key", Now.AddSeconds(59)).ShouldBeFalse();
        _limiter.TryBegin(Guesser, "key", Now.AddSeconds(60)).ShouldBeTrue();
    }

    [Fact]
    public void The_clients_of_an_unlisted_proxy_count_apart_and_invented_ones_are_bounded()
    {
        var proxy = IPAddress.Parse("10.0.0.1");
        IPAddress? Claim(string forwarded) => new ForwardingHeaders(forwarded, "192.0.2.9", null).Nearest;
        Enumerable.Range(0, 100).Count(i => _limiter.TryBegin(proxy, "root", Now, Claim($"10.0.1.{i}, {Guesser}")))
            .ShouldBe(5);

        _limiter.TryBegin(proxy, "root", Now, Claim("10.0.0.7")).ShouldBeTrue();

        Enumerable.Range(0, 100).Count(i => _limiter.TryBegin(proxy, "root", Now, Claim($"10.0.1.{i}"))).ShouldBe(44);
    }

    [Fact]
    public void A_network_of_ipv6_counts_as_one_address() => Enumerable.Range(0, 100)
        .Count(i => _limiter.TryBegin(IPAddress.Parse($"2001:db8::{i}"), $"key-{i}", Now)).ShouldBe(30);

    [Fact]
    public void Successes_neither_count_nor_erase_failures()
    {
        int guesses = 0;
        while (guesses < 100 && _limiter.TryBegin(Guesser, "own", Now))
        {
            _limiter.Succeed(Guesser, "own");
            _limiter.TryBegin(Guesser, $"key-{guesses++}", Now).ShouldBeTrue();
        }

        guesses.ShouldBe(30);
    }

    [Fact]
    public void A_flood_of_sign_ins_displaces_only_its_own_sessions()
    {
        var table = new RecordTable(SessionCookies.SessionsMax);
        void Add(string id, string account, string name, int hours) =>
            table.Add(id, new SealedRecord(account, "", name, Now.AddHours(hours), []), Now);
        string[] others = ["a", "b"];
        Array.ForEach(others, account => Add(account, account, "quiet", 1));
        for (int i = 0; i < SessionCookies.SessionsMax + 10; i++)
        {
            Add($"{i}", "b", "busy", 2);
        }

        others.Select(table.Find).ShouldAllBe(session => session != null);
        table.CountAt(Now).ShouldBe(SessionCookies.SessionsMax);
        table.CountAt(Now.AddHours(2)).ShouldBe(0);
    }
}
