using System.Diagnostics.Metrics;
using System.Net;
using Ambry.Gateway;
using Ambry.Host.Connections;
using Ambry.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Access;

/// <summary>How refused requests are told.</summary>
public sealed class RefusalLogTests : IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly RecordingLogger _lines = new();

    public void Dispose() => _services.Dispose();

    [Fact]
    public void The_first_is_told_at_once_and_the_others_joined()
    {
        using RefusalLog log = Create();
        Note(log, "10.0.0.1", 5);
        Note(log, "10.0.0.2", 1);
        _lines.Texts.ShouldBe(["admin: refused 1 request(s) from 10.0.0.1: WrongProof",
            "admin: refused 1 request(s) from 10.0.0.2: WrongProof"]);
        _lines.Clear();

        _time.Advance(TimeSpan.FromMinutes(1));
        _lines.Texts.ShouldBe(["admin: refused 4 request(s) from 10.0.0.1: WrongProof"]);
        _lines.Clear();

        Note(log, "10.0.0.1", 2);
        _lines.Texts.ShouldBeEmpty("it goes on, and is joined");
        _time.Advance(TimeSpan.FromMinutes(1));
        _lines.Texts.ShouldBe(["admin: refused 2 request(s) from 10.0.0.1: WrongProof"]);
        _time.Advance(TimeSpan.FromMinutes(2));
        _lines.Clear();

        Note(log, "10.0.0.1", 1);
        _lines.Texts.Length.ShouldBe(1, "it was quiet meanwhile");
    }

    [Fact]
    public void A_flood_of_addresses_is_a_bounded_number_of_lines()
    {
        using RefusalLog log = Create();
        for (int i = 0; i < 5000; i++)
        {
            log.Note(new IPAddress(i), Refusal.NoProof);
        }

        _lines.Texts.Length.ShouldBe(1001);
    }

    private static void Note(RefusalLog log, string address, int times)
    {
        for (int i = 0; i < times; i++)
        {
            log.Note(IPAddress.Parse(address), Refusal.WrongProof);
        }
    }

    private RefusalLog Create() => new(
        "admin", new ListenerMetrics(_services.GetRequiredService<IMeterFactory>()), _time, _lines);
}
