using Ambry.Admin.Api;
using Ambry.Disks;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Disks;

/// <summary>Mirrors and snapshots on real btrfs, judged by its own tools. Skipped where mounting is refused.</summary>
public sealed class BtrfsTests
{
    /// <summary>A detached loop device ends with its mount.</summary>
    public const string Mirror = "truncate -s 1G $1/a $1/b; mkfs.btrfs -q -d raid1 -m raid1 $1/a $1/b >&2; " + Both;

    private const string Both = "a=$(losetup -f --show $1/a); b=$(losetup -f --show $1/b); "
        + "mount -o device=$b $a $1/mnt || true; losetup -d $a $b; mountpoint -q $1/mnt";

    private const string Unchecked = "find $1/mnt/data -type f -size +2k -exec lsattr {} + | grep '^[^ ]*C'";
    private const int Megabyte = 1 << 20;

    [SkippableFact]
    public async Task A_file_is_rewritten_with_checksums_while_it_changes()
    {
        using PrivateMount mount = Mount($"{Mirror}; mkdir -p $1/mnt/data/tables; chattr +C $1/mnt/data/tables");
        mount.Run("head -c 24M /dev/urandom > $1/mnt/data/tables/old; sync -f $1/mnt");
        string path = $"{mount.Path}/data/tables/old";
        byte[] expected = await File.ReadAllBytesAsync(path);
        using var disk = new FileDisk($"{mount.Path}/data", new FileDiskOptions { OpenFilesMax = 1 });
        using IDiskFile idle = disk.Open("tables/old", create: false);
        await disk.WriteAtomicAsync("tables/new", new byte[9000], default);
        using IDiskFile file = disk.Open("tables/old", create: false);
        file.OverwritesInPlace.ShouldBeTrue();

        Task<int> rewrite = Task.Run(() => OperatingSystem.IsLinux() ? disk.Upkeep!.RunOnce(["tables"], default) : 0);
        var random = new Random(1);
        for (int after = 0; after < 20; after += rewrite.IsCompleted ? 1 : 0)
        {
            int length = random.Next(10) == 0 ? expected.Length - 5000 : expected.Length;
            file.Truncate(length);
            Array.Resize(ref expected, length);
            int offset = random.Next(3) == 0 ? length : random.Next(length);
            Array.Resize(ref expected, Math.Max(length, offset + 3000));
            random.NextBytes(expected.AsSpan(offset, 3000));
            await file.WriteAndSyncAsync(offset, [expected.AsMemory(offset, 3000)], default);
        }

        (await rewrite, disk.Upkeep!.Progress!.Files).ShouldBe((1, 0));
        mount.TryRun(Unchecked, out string left).ShouldBeFalse(left);
        (await File.ReadAllBytesAsync(path)).AsSpan().SequenceEqual(expected).ShouldBeTrue();
        idle.LengthBytes.ShouldBe(expected.Length);
    }

    [SkippableTheory]
    [InlineData("new")]
    [InlineData("in a NOCOW folder")]
    [InlineData("of the last release")]
    [Trait("Form", "Long")]
    public async Task A_scrub_brings_an_absent_device_up_to_date(string store)
    {
        using PrivateMount mount = Mount($"{Mirror}; mkdir $1/mnt/data");
        await using var ambry = new AmbryProcess($"{mount.Path}/data");
        mount.Run(store == "in a NOCOW folder" ? "chattr +C $1/mnt/data" : "true");
        if (store == "of the last release")
        {
            await WriteWithLastReleaseAsync(mount, ambry);
        }

        await ambry.StartAsync();
        await ambry.PutAsync(Enumerable.Range(5, 5));
        await Poll.UntilAsync(() => Task.FromResult(!mount.TryRun(Unchecked, out _)), Poll.Limit, "the rewrite");
        await ambry.UntilStatusAsync(status => !status.HasNote("btrfs"));
        (await ambry.TerminateAsync()).ShouldBe(0);

        await WriteWithoutSecondDeviceAsync(mount, ambry);
        mount.Run("btrfs scrub start -B $1/mnt || [ $? = 3 ]");
        mount.Run(Alone("b"));

        await ambry.StartAsync();
        await ambry.ShouldHaveAsync(Enumerable.Range(5, 25));
        await ambry.ShouldHaveAsync(store == "of the last release" ? Enumerable.Range(0, 5) : []);
    }

    [SkippableFact]
    [Trait("Form", "Long")]
    public async Task A_file_whose_copies_differ_is_named_and_not_rewritten()
    {
        const string Write = "dd if=/dev/urandom of=$1/mnt/data/tables/old bs=64k count=1 conv=notrunc,fsync";
        using PrivateMount mount = Mount($"{Mirror}; mkdir -p $1/mnt/data/tables; chattr +C $1/mnt/data/tables");
        mount.Run($"{Write}; {Alone("a")}; {Write}; umount $1/mnt; {Both}");
        using var disk = new FileDisk($"{mount.Path}/data");

        (OperatingSystem.IsLinux() ? disk.Upkeep!.RunOnce(["tables"], default) : 0).ShouldBe(1);

        disk.Upkeep!.Progress!.Differing.ShouldHaveSingleItem().ShouldEndWith("tables/old");
        mount.Run(Unchecked);
    }

    [SkippableFact]
    [Trait("Form", "Long")]
    public async Task The_rewrite_waits_for_room_and_the_status_says_so()
    {
        using PrivateMount mount = Mount(Mirror);
        await using var ambry = new AmbryProcess($"{mount.Path}/data");
        await WriteWithLastReleaseAsync(mount, ambry);
        mount.Run("btrfs subvolume snapshot $1/mnt $1/mnt/snapshot; fallocate -l 750M $1/mnt/filler; sync -f $1/mnt");

        await ambry.StartAsync();
        await ambry.UntilStatusAsync(status => status.HasNote("will rewrite them when the disk has more room"));
        await ambry.KillAsync();
        mount.Run("rm $1/mnt/filler; sync -f $1/mnt");
        await ambry.StartAsync();

        await Poll.UntilAsync(() => Task.FromResult(!mount.TryRun(Unchecked, out _)), Poll.Limit, "the rewrite");
        await ambry.KillAsync();
        await ambry.StartAsync();
        await ambry.ShouldHaveAsync(Enumerable.Range(0, 5));
    }

    [SkippableTheory]
    [InlineData("mkfs.btrfs -q -m single", "btrfs subvolume snapshot $1/mnt $1/mnt/s", "btrfs subvolume delete -c")]
    [InlineData("mkfs.xfs -q", "cp -a --reflink=always $1/mnt/data $1/mnt/s", "rm -r")]
    [Trait("Form", "Long")]
    public async Task Deletes_under_a_snapshot_cost_neither_space_nor_undo(string format, string take, string delete)
    {
        using PrivateMount mount = Mount($"truncate -s 600M $1/img; {format} $1/img >&2; mount -o loop $1/img $1/mnt");
        await using var ambry = new AmbryProcess($"{mount.Path}/data");
        ambry.Variables["AMBRY_DELETED_RETENTION_MIN"] = "1s";
        await ambry.StartAsync();
        int count = 0;
        for (; Free() > 100; count += 3)
        {
            await ambry.PutAsync(Enumerable.Range(count, 3), Megabyte);
        }

        mount.Run($"{take}; sync -f $1/mnt");
        long free = Free();

        // The server looks for snapshots every five seconds, which is longer than this test's least retention.
        await ambry.UntilStatusAsync(status => status.HasNote("snapshots"));
        await ambry.DeleteAsync(Enumerable.Range(0, count / 3).Select(third => 3 * third));
        await ambry.UntilStatusAsync(status => status.HasNote("snapshots") && status.Space?.KeptObjects == count / 3);

        // A disk this full keeps undo for a minute.
        await Testing.Metadata.Pauses.ForAsync(75_000);
        StatusSummary held = await ambry.UntilStatusAsync(_ => true);
        held.Space!.KeptObjects.ShouldBe(count / 3);
        (await ambry.ControlAsync("status")).ShouldNotContain("erase --all");
        await ambry.ControlAsync("undo", "erase", "--all", "--yes");
        mount.Run("sync -f $1/mnt");
        Free().ShouldBeGreaterThan(free - 30);
        await ambry.PutAsync([count], Megabyte);

        mount.Run($"{delete} $1/mnt/s");
        await ambry.UntilStatusAsync(status => !status.HasNote("snapshots") && Free() > free + 30);
        await ambry.ShouldHaveAsync(Enumerable.Range(0, count).Where(number => number % 3 != 0), Megabyte);

        long Free() => VolumeSpace.Of(mount.Path).FreeBytes / Megabyte;
    }

    private static PrivateMount Mount(string script)
    {
        var mount = PrivateMount.TryCreate(script, out string reason);
        Skip.If(mount is null, reason);
        return mount;
    }

    private static string Alone(string device) => $"umount $1/mnt; mount -o loop,degraded $1/{device} $1/mnt";

    private static async Task WriteWithLastReleaseAsync(PrivateMount mount, AmbryProcess ambry)
    {
        string? release = Environment.GetEnvironmentVariable("AMBRY_TEST_RELEASE");
        Skip.If(release is null, "AMBRY_TEST_RELEASE names no folder with the programs of an earlier release.");
        ambry.Executable = $"{release}/ambry";
        await ambry.StartAsync();
        await ambry.PutAsync(Enumerable.Range(0, 5));
        (await ambry.TerminateAsync()).ShouldBe(0);
        ambry.Executable = null;
        mount.Run(Unchecked);
    }

    private static async Task WriteWithoutSecondDeviceAsync(PrivateMount mount, AmbryProcess ambry)
    {
        mount.Run(Alone("a"));
        await ambry.StartAsync();
        await ambry.PutAsync(Enumerable.Range(10, 20));
        (await ambry.TerminateAsync()).ShouldBe(0);
        mount.Run($"umount $1/mnt; {Both}");
    }
}
