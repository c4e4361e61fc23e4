using System.Diagnostics;
using System.Globalization;
using Ambry.Admin.Api;
using Ambry.ClusterMap.Planning;
using Ambry.Disks;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Disks;

/// <summary>FUSE stands for a Mac's bind mount and a NAS's share. Skipped without bindfs or python3-fusepy.</summary>
[Trait("Form", "Long")]
public sealed class FuseTests : IDisposable
{
    /// <summary>Like virtiofs, it transfers 1 MiB and counts in 4 KiB.</summary>
    private const string Virtiofs = """
        import sys, fusepy
        class Volume(fusepy.Operations):
            def statfs(self, path):
                return dict(f_bsize=1 << 20, f_frsize=4096, f_blocks=172032, f_bfree=160000, f_bavail=150000)
        fusepy.FUSE(Volume(), sys.argv[1])
        """;

    private PrivateMount? _mount;

    /// <summary>The programs behind the mounts end with them.</summary>
    public void Dispose()
    {
        _mount?.TryRun("for point in $1/mnt $1/mnt/*; do umount -l $point; done", out _);
        _mount?.Dispose();
    }

    [SkippableFact]
    public void A_disk_has_the_size_that_df_shows()
    {
        PrivateMount mount = Mount($"/usr/bin/python3 -c '{Virtiofs}' $1/mnt");
        mount.TryRun("df -B1 --output=size,avail $1/mnt | tail -1", out string shown).ShouldBeTrue(shown);
        using var disk = new FileDisk(mount.Path);

        shown.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(figure => long.Parse(figure, CultureInfo.InvariantCulture))
            .ShouldBe([disk.TotalBytes, disk.FreeBytes]);
    }

    [SkippableFact]
    public async Task Two_mounts_of_one_folder_have_one_server()
    {
        PrivateMount mount = Mount("mkdir $1/real $1/mnt/1 $1/mnt/2; bindfs $1/real $1/mnt/1; bindfs $1/real $1/mnt/2");
        await using var first = new AmbryProcess($"{mount.Path}/1");
        await using var second = new AmbryProcess($"{mount.Path}/2");
        await first.StartAsync();
        await first.PutAsync(Enumerable.Range(0, 10));

        (await second.RunAsync()).ShouldNotBe(0);
        second.Output.ToString().ShouldContain("is held by another ambry process");
        await first.PutAsync(Enumerable.Range(10, 10));

        // A paused owner seems dead, and must stop when it wakes.
        mount.Run($"kill -STOP {first.ProcessId}");
        await second.StartAsync();
        await second.PutAsync(Enumerable.Range(20, 10));
        mount.Run($"kill -CONT {first.ProcessId}");
        (await first.WaitForExitAsync()).ShouldNotBe(0);

        await second.KillAsync();
        await first.StartAsync();
        await first.ShouldHaveAsync(Enumerable.Range(0, 30));
    }

    [SkippableFact]
    public async Task Four_mounts_of_one_disk_are_not_called_protected()
    {
        PrivateMount mount = Mount("for n in 1 2 3 4; do mkdir $1/$n $1/mnt/$n; bindfs $1/$n $1/mnt/$n; done");
        await using var ambry = new AmbryProcess { Executable = "nsenter" };
        ProcessStartInfo program = Programs.ToStart("ambry");
        ambry.CommandLine =
        [
            .. mount.EnterWords, program.FileName, .. program.ArgumentList, "server", $"{mount.InnerPath}/{{1...4}}",
            "--address", $"127.0.0.1:{ambry.Port}", "--admin", $"127.0.0.1:{ambry.AdminPort}",
        ];
        ambry.Variables["AMBRY_ADMIN_TOKEN"] = Shapes.StoreMachine.Token;
        ambry.Variables["MINIO_ROOT_USER"] = TestServer.AccessKey;
        ambry.Variables["MINIO_ROOT_PASSWORD"] = TestServer.SecretKey;
        await ambry.StartAsync();

        StatusSummary status = await ambry.UntilStatusAsync(one => one.Tolerance is { InSync: true, Disks: 1 });

        status.Tolerance!.State.ShouldBe(FaultTolerance.Unknown);
        status.Findings.Select(finding => finding.Kind).ShouldNotContain("sharedDevice");
    }

    private PrivateMount Mount(string script)
    {
        _mount = PrivateMount.TryCreate(script, out string reason);
        Skip.If(_mount is null, reason);
        return _mount;
    }
}
