using System.Globalization;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Disks;

/// <summary>
/// Somebody else fills the file system up: what is stored is read and deleted as before, also after a restart, and
/// uploads come back by themselves when there is room. Skipped where mounting is not allowed.
/// </summary>
public sealed class FullDiskTests
{
    private const int Deletes = 80;
    private const int Reads = 10;

    private const string Fill =
        "fallocate -l $(($(stat -f -c '%a * %S' $1/mnt) * 9 / 10)) $1/mnt/filler; cat /dev/zero > $1/mnt/rest || true";

    [SkippableFact]
    public Task Reads_and_deletes_are_answered_on_a_full_ext4() =>
        Reads_and_deletes_are_answered_on_a_full_disk("ext4", "mkfs.ext4 -q -F -E nodiscard", isCopied: false);

    [SkippableTheory]
    [InlineData("ext4, copied", "mkfs.ext4 -q -F -E nodiscard", true)]
    [InlineData("xfs", "mkfs.xfs -q", false)]
    [InlineData("xfs, copied", "mkfs.xfs -q", true)]
    [InlineData("btrfs", "mkfs.btrfs -q", false)]
    [InlineData("btrfs, copied", "mkfs.btrfs -q", true)]
    [InlineData("btrfs mirror", null, false)]
    [InlineData("ext4, with the change feed", "mkfs.ext4 -q -F -E nodiscard", false, true)]
    [Trait("Form", "Long")]
    public async Task Reads_and_deletes_are_answered_on_a_full_disk(
        string name, string? format, bool isCopied, bool hasFeed = false)
    {
        string mountIt = format is null
            ? BtrfsTests.Mirror
            : $"truncate -s 2G $1/img; {format} $1/img >&2; mount -o loop $1/img $1/mnt";
        using var mount = PrivateMount.TryCreate(mountIt, out string reason);
        Skip.If(mount is null, $"{name}: {reason}");
        string folder = Path.Combine(mount.Path, "data");
        Directory.CreateDirectory(folder);
        if (isCopied)
        {
            await using var original = new AmbryProcess(folder);
            await StoreAsync(original);
            (await original.TerminateAsync()).ShouldBe(0);

            // cp shares blocks where it can, unasked.
            mount.Run("cp -a $1/mnt/data $1/mnt/copy");
            folder = Path.Combine(mount.Path, "copy");
        }

        await using var ambry = new AmbryProcess(folder);
        await (isCopied ? ambry.StartAsync() : StoreAsync(ambry));
        await (hasFeed ? EnableFeedAsync(ambry) : Task.CompletedTask);
        mount.Run(Fill);
        await ShouldServeAsync(ambry, from: 0);

        (await ambry.TerminateAsync()).ShouldBe(0);
        await ambry.StartAsync();
        await ShouldServeAsync(ambry, from: Deletes);

        mount.Run("rm $1/mnt/filler $1/mnt/rest");
        var client = new SignedClient(ambry);
        long began = TimeProvider.System.GetTimestamp();
        RawResponse put = await client.SendAsync("PUT", "/full/new", body: Content(0));
        while (put.Status != 200 && TimeProvider.System.GetElapsedTime(began) < Poll.Limit)
        {
            put = await client.SendAsync("PUT", "/full/new", body: Content(0));
        }

        put.Status.ShouldBe(200, ambry.Output.ToString());
    }

    private static async Task EnableFeedAsync(AmbryProcess ambry)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var answer = await http.PostAsync(new Uri($"{ambry.AdminEndpoint}/feed/enable"), null);
        answer.EnsureSuccessStatusCode();
    }

    private static async Task StoreAsync(AmbryProcess ambry)
    {
        await ambry.StartAsync();
        var client = new SignedClient(ambry);
        (await client.SendAsync("PUT", "/full")).Status.ShouldBe(200);
        for (int i = 0; i < (2 * Deletes) + Reads; i++)
        {
            (await client.SendAsync("PUT", PathOf(i), body: Content(i))).Status.ShouldBe(200);
        }
    }

    private static async Task ShouldServeAsync(AmbryProcess ambry, int from)
    {
        var client = new SignedClient(ambry);
        List<int> deletes = [];
        for (int i = from; i < from + Deletes; i++)
        {
            deletes.Add((await client.SendAsync("DELETE", PathOf(i))).Status);
        }

        int equal = 0;
        for (int i = 2 * Deletes; i < (2 * Deletes) + Reads; i++)
        {
            RawResponse read = await client.SendAsync("GET", PathOf(i));
            equal += read.Status == 200 && read.Body.AsSpan().SequenceEqual(Content(i)) ? 1 : 0;
        }

        (deletes.Count(status => status == 204), equal).ShouldBe((Deletes, Reads), ambry.Output.ToString());
    }

    private static string PathOf(int number) => string.Create(CultureInfo.InvariantCulture, $"/full/{number}");

    private static byte[] Content(int seed)
    {
        byte[] bytes = new byte[20_000];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }
}
