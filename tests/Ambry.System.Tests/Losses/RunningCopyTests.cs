using System.Diagnostics;
using Ambry.Integration.Tests.Support;
using Ambry.SystemTests.Disks;
using Xunit.Abstractions;

namespace Ambry.SystemTests.Losses;

/// <summary>Backups of a running server with the programs that operators use.</summary>
[Trait("Form", "Long")]
public sealed class RunningCopyTests(ITestOutputHelper output) : IDisposable
{
    private const int Older = 100;

    private readonly string _root = Directory.CreateTempSubdirectory("ambry-copy-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    /// <summary>tar exits with 1 if a file changed, and rsync with 24 if one vanished.</summary>
    [SkippableTheory]
    [InlineData("tar", "tar -C $1 -cf - --checkpoint=300 --checkpoint-action=sleep=1 . | tar -C $2 -xf -")]
    [InlineData("rsync", "rsync -a --bwlimit=4m $1/ $2/ || test $? = 24")]
    public async Task A_slow_copy_has_all_older_objects_and_names_the_keys_without_content(string tool, string copy)
    {
        Skip.If(await ShellAsync($"command -v {tool}") != 0, $"{tool} is missing");
        await using var original = new AmbryProcess($"{_root}/original");
        await using var copied = new AmbryProcess(Directory.CreateDirectory($"{_root}/copy").FullName);
        await StoreAsync(original);

        Task<int> copying = ShellAsync(copy, original.DataFolder, copied.DataFolder);
        int sent = await UploadUntilAsync(original, copying);
        (await copying).ShouldBe(0);
        await original.TerminateAsync();
        string said = await SalvageAsync(copied.DataFolder);
        await copied.StartAsync();

        sent.ShouldBeGreaterThan(Older);
        await ShouldHaveAsync(copied, Older);
        for (int key = Older; key < sent; key++)
        {
            RawResponse read = await new SignedClient(copied).SendAsync("GET", PathOf(key));
            bool isMissing = said.Contains($"missing {PathOf(key)[1..]} version null", StringComparison.Ordinal);
            (isMissing ? read.Status >= 500 : read.Status == 404 || IsEqual(read, key)).ShouldBeTrue(PathOf(key));
        }
    }

    [Fact]
    public async Task An_archive_of_the_stopped_store_is_salvaged_after_it_was_unpacked_over_a_later_one()
    {
        await using var ambry = new AmbryProcess($"{_root}/data");
        await StoreAsync(ambry);
        await ambry.TerminateAsync();
        (await ShellAsync("tar -C $1/data -cf $1/archive.tar .", _root)).ShouldBe(0);
        await ambry.StartAsync();
        await PutAsync(ambry, Enumerable.Range(Older, 3 * Older));
        await ambry.TerminateAsync();
        (await ShellAsync("tar -C $1/data -xf $1/archive.tar", _root)).ShouldBe(0);

        (await ambry.RunAsync()).ShouldBe(1);
        ambry.Output.ToString().ShouldContain($"ambry salvage --data {ambry.DataFolder}");
        await SalvageAsync(ambry.DataFolder);
        await ambry.StartAsync();

        await ShouldHaveAsync(ambry, Older);
    }

    [SkippableFact]
    public async Task An_archive_of_a_btrfs_snapshot_starts_unaided_with_every_acknowledged_object()
    {
        using var mount = PrivateMount.TryCreate(
            "truncate -s 3G $1/img; mkfs.btrfs -q $1/img >&2; mount -o loop $1/img $1/mnt; "
            + "btrfs subvolume create $1/mnt/data >&2",
            out string reason);
        Skip.If(mount is null, reason);
        await using var original = new AmbryProcess($"{mount.Path}/data");
        await using var copied = new AmbryProcess(Directory.CreateDirectory($"{_root}/copy").FullName);
        await StoreAsync(original);

        await UploadUntilAsync(original, Task.Run(() => mount.Run(
            "btrfs subvolume snapshot -r $1/mnt/data $1/mnt/snapshot "
            + $"&& tar -C $1/mnt/snapshot -cf - . | tar -C {copied.DataFolder} -xf - "
            + "&& btrfs subvolume delete $1/mnt/snapshot")));
        await original.TerminateAsync();
        await copied.StartAsync();

        await ShouldHaveAsync(copied, Older);
    }

    private static string PathOf(int key) => FormattableString.Invariant($"/kept/{key}");

    private static byte[] Content(int key)
    {
        byte[] bytes = new byte[300_000];
        new Random(key).NextBytes(bytes);
        return bytes;
    }

    private static bool IsEqual(RawResponse read, int key) =>
        read.Status == 200 && read.Body.AsSpan().SequenceEqual(Content(key));

    private static async Task<int> ShellAsync(string script, params string[] words)
    {
        using var shell = Process.Start("sh", ["-c", script, "sh", .. words]);
        await shell.WaitForExitAsync();
        return shell.ExitCode;
    }

    private static async Task StoreAsync(AmbryProcess ambry)
    {
        await ambry.StartAsync();
        (await new SignedClient(ambry).SendAsync("PUT", "/kept")).Status.ShouldBe(200);
        await PutAsync(ambry, Enumerable.Range(0, Older));
    }

    private static async Task PutAsync(AmbryProcess ambry, IEnumerable<int> keys)
    {
        foreach (int key in keys)
        {
            (await new SignedClient(ambry).SendAsync("PUT", PathOf(key), body: Content(key))).Status.ShouldBe(200);
        }
    }

    /// <summary>Uploads slower than the copy reads, so that it ends. Returns the number of all keys.</summary>
    private static async Task<int> UploadUntilAsync(AmbryProcess ambry, Task end)
    {
        int key = Older;
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        do
        {
            await PutAsync(ambry, [key++]);
        }
        while (!end.IsCompleted && await pace.WaitForNextTickAsync());
        await end;
        return key;
    }

    private static async Task ShouldHaveAsync(AmbryProcess ambry, int count)
    {
        for (int key = 0; key < count; key++)
        {
            IsEqual(await new SignedClient(ambry).SendAsync("GET", PathOf(key)), key).ShouldBeTrue(PathOf(key));
        }
    }

    private async Task<string> SalvageAsync(string folder)
    {
        await using var salvage = new AmbryProcess(folder) { CommandLine = ["salvage", "--data", folder] };
        (await salvage.RunAsync()).ShouldBe(0, salvage.Output.ToString());
        output.WriteLine(salvage.Output.ToString());
        return salvage.Output.ToString();
    }
}
