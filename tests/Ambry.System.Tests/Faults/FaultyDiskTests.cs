using Ambry.Disks;
using Ambry.Faults.Disks;

namespace Ambry.SystemTests.Faults;

public sealed class FaultyDiskTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-faulty-").FullName;
    private readonly DiskSwitch _state = new();
    private readonly FaultyDisk _disk;

    public FaultyDiskTests() => _disk = new FaultyDisk(new FileDisk(_folder), _state);

    public void Dispose()
    {
        _disk.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_full_disk_overwrites_what_it_has_and_takes_nothing_new()
    {
        using IDiskFile file = _disk.Open("log", create: true);
        file.Preallocate(8);
        _state.Set(DiskSwitch.Full);

        await file.WriteAsync(0, [new byte[8]], default);
        await Should.ThrowAsync<DiskFullException>(async () => await file.WriteAsync(8, [new byte[1]], default));
        Should.Throw<DiskFullException>(() => file.Preallocate(16));
        _disk.FreeBytes.ShouldBe(0);

        _state.Set(DiskSwitch.Well);
        await file.WriteAsync(8, [new byte[1]], default);
    }

    [Fact]
    public async Task An_unreadable_disk_takes_writes_and_answers_reads_with_an_error_of_the_device()
    {
        using IDiskFile file = _disk.Open("log", create: true);
        _state.Set(DiskSwitch.Unreadable);

        await file.WriteAsync(0, [new byte[] { 7 }], default);
        var fault = await Should.ThrowAsync<DiskException>(async () => await file.ReadAsync(0, new byte[1], default));

        fault.Fault.ShouldBe(DiskFault.Device);
        file.HoldHandle().ShouldBeNull();
        _state.Set(DiskSwitch.Well);
        byte[] read = new byte[1];
        (await file.ReadAsync(0, read, default)).ShouldBe(1);
        read[0].ShouldBe((byte)7);
    }

    [Fact]
    public async Task The_last_line_says_how_disks_are()
    {
        var switches = new DiskSwitches();
        DiskSwitch first = switches.For("/machine1/data/drive1/disk0");
        string slow = DiskSwitch.ToSlow(TimeSpan.FromSeconds(2));

        await switches.FollowAsync(new StringReader($"drive1 full\ndrive1 unreadable\ndrive1 {slow}\n- full\n"));

        first.Delay.ShouldBe(TimeSpan.FromSeconds(2));
        first.IsFull.ShouldBeFalse();
        first.IsUnreadable.ShouldBeFalse();
        switches.For("/machine1/data/drive1").ShouldBeSameAs(first);
        switches.For("/machine1/data/drive2").Delay.ShouldBe(TimeSpan.Zero);
        switches.For("/data/drive1/data1/data/disk0").IsFull.ShouldBeTrue();
        Should.Throw<ArgumentException>(() => _state.Set("slow soon"));
    }
}
