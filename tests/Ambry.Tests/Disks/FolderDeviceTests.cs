using Ambry.Disks;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Disks;

public sealed class FolderDeviceTests : IDisposable
{
    private static readonly string[] Mounts =
    [
        "20 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw",
        "21 20 0:40 / /tank/a rw - zfs tank/a rw",
        @"22 20 0:41 / /my\040srv rw shared:2 master:3 - btrfs /dev/sda2 rw",
        "23 20 0:42 / /nfs rw - nfs4 filer:/one rw",
        "24 20 0:43 / /ram rw - tmpfs tmpfs rw",
        "25 20 253:0 / /volume rw - xfs /dev/mapper/group-one rw",
    ];

    private readonly string _system = Directory.CreateTempSubdirectory("ambry-sysfs-").FullName;

    public void Dispose() => Directory.Delete(_system, recursive: true);

    [Theory]
    [InlineData("/data1", "8:1", "sda")]
    [InlineData("/tank/a/data", "0:40", "pool tank")]
    [InlineData("/my srv/subvolume", "0:99", "sda")]
    [InlineData("/nfs/data", "0:42", "server filer")]
    [InlineData("/ram", "0:43", "0:43")]
    [InlineData("/volume", "253:0", "sda,sdb")]
    public void A_folder_leads_to_the_devices_below_it(string folder, string id, string devices)
    {
        Link("dev/block/8:1", "sda/sda1");
        Link("class/block/sda2", "sda/sda2");
        Link("dev/block/253:0", "dm-0");
        Link("devices/dm-0/slaves/sda2", "sda/sda2");
        Link("devices/dm-0/slaves/sdb", "sdb");
        File.WriteAllText($"{_system}/devices/sda/sda1/partition", "1");
        File.WriteAllText($"{_system}/devices/sda/sda2/partition", "2");

        FolderDevice.Of(folder, id, Mounts, _system).Devices.ShouldBe(devices.Split(','), ignoreOrder: true);
    }

    private void Link(string name, string device)
    {
        string parent = Directory.CreateDirectory(Path.GetDirectoryName($"{_system}/{name}")!).FullName;
        string target = Directory.CreateDirectory($"{_system}/devices/{device}").FullName;
        Directory.CreateSymbolicLink($"{_system}/{name}", Path.GetRelativePath(parent, target));
    }
}
