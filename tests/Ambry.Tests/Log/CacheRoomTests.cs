using Ambry.Disks;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Log;

public sealed class CacheRoomTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly CacheRoom _room;
    private ProcessLoad _load = new(TimeSpan.FromHours(1), Cores: 2, CacheRoom.FreeBytesMin);

    public CacheRoomTests() => _room = new CacheRoom(_time, () => _load);

    [Fact]
    public void Writes_are_cached_only_while_a_core_is_idle()
    {
        Write().ShouldBeTrue();

        Pass(busyCores: 1.1);
        Write().ShouldBeFalse();

        Pass(busyCores: 0.9);
        Write().ShouldBeTrue();
    }

    [Fact]
    public void A_core_that_another_program_uses_is_not_idle()
    {
        _load = _load with { MachineIdle = TimeSpan.FromHours(1) };
        Write().ShouldBeTrue();

        Pass(busyCores: 0.5, otherCores: 0.8);
        Write().ShouldBeFalse();

        Pass(busyCores: 0.5, otherCores: 0.2);
        Write().ShouldBeTrue();
    }

    [Fact]
    public void Linux_reports_the_idle_time_of_the_machine() =>
        (ProcessLoad.Measure().MachineIdle > TimeSpan.Zero).ShouldBe(OperatingSystem.IsLinux());

    [Fact]
    public void Writes_are_not_cached_without_free_memory()
    {
        _load = _load with { FreeBytes = CacheRoom.FreeBytesMin - 1 };

        Write().ShouldBeFalse();
    }

    [Fact]
    public void Many_parts_at_once_end_the_caching_until_a_period_has_had_few()
    {
        _room.Enter(CacheRoom.PartsMax).ShouldBeTrue();
        Write().ShouldBeFalse();
        _room.Exit(CacheRoom.PartsMax);
        Write().ShouldBeFalse();

        Pass(busyCores: 0);
        Write().ShouldBeFalse();

        Pass(busyCores: 0);
        Write().ShouldBeTrue();
    }

    private bool Write()
    {
        bool isCached = _room.Enter(1);
        _room.Exit(1);
        return isCached;
    }

    private void Pass(double busyCores, double otherCores = 0)
    {
        _time.Advance(CacheRoom.Period);
        _load = _load with
        {
            Used = _load.Used + (busyCores * CacheRoom.Period),
            MachineIdle = _load.MachineIdle + ((_load.Cores - busyCores - otherCores) * CacheRoom.Period),
        };
    }
}
