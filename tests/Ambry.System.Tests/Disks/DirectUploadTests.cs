using System.Globalization;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Disks;

/// <summary>Uploads on real file systems. Skipped where mounting is not allowed.</summary>
public sealed class DirectUploadTests
{
    private const string Ext4 = "mkfs.ext4 -q -F -E nodiscard";
    private const string Xfs = "mkfs.xfs -q";
    private const string HideLoad = "mount --bind /dev/null /proc/stat; exec \"$@\"";

    private static readonly int[] Sizes = [300_001, 100, 1 << 20, 70_000, (4 << 20) + 1, 5, 262_144, 9_000_003];

    [SkippableTheory]
    [InlineData(Ext4, false, false)]
    [InlineData(Ext4, false, true)]
    [InlineData(Ext4, true, false)]
    [InlineData(Xfs, false, false)]
    [Trait("Form", "Long")]
    public async Task Large_content_is_cached_only_if_there_is_room_or_the_flag_asks(
        string format, bool hasRoom, bool hasFlag)
    {
        Skip.If(format == Ext4 && Environment.OSVersion.Version < new Version(5, 16), "ext4 needs Linux 5.16.");
        using PrivateMount mount = Mount(format);
        await using AmbryProcess ambry = Create(mount, hasRoom);
        SignedClient client = await StartWithBucketAsync(ambry, hasFlag ? ["--cache-uploads"] : []);

        (await client.SendAsync("PUT", "/direct/large", body: TestContent.Bytes(1, 16 << 20))).Status.ShouldBe(200);

        long cachedBytes = CachedBytesOf(mount);
        (cachedBytes > 8 << 20).ShouldBe(hasRoom || hasFlag, $"{cachedBytes} bytes are cached");
    }

    [SkippableTheory]
    [InlineData(Ext4, false)]
    [InlineData(Ext4, true)]
    [InlineData(Xfs, false)]
    public async Task Acknowledged_uploads_survive_a_file_system_that_stops_without_writing_its_cache(
        string format, bool hasRoom)
    {
        using PrivateMount mount = Mount(format);
        Skip.IfNot(mount.TryRun("xfs_io -V", out string missing), missing);
        await using AmbryProcess ambry = Create(mount, hasRoom);
        SignedClient client = await StartWithBucketAsync(ambry);
        int[] numbers = [.. Enumerable.Range(0, 3 * Sizes.Length)];
        RawResponse[] puts = await Task.WhenAll(
            numbers.Select(number => client.SendAsync("PUT", PathOf(number), body: Content(number))));
        puts.ShouldAllBe(put => put.Status == 200);

        await CutPowerAsync(mount, ambry);

        foreach (int number in numbers)
        {
            RawResponse read = await client.SendAsync("GET", PathOf(number));
            (read.Status, read.Body.AsSpan().SequenceEqual(Content(number))).ShouldBe((200, true), PathOf(number));
        }
    }

    [SkippableTheory]
    [InlineData(Ext4)]
    [InlineData(Xfs)]
    [Trait("Form", "Long")]
    public async Task Small_uploads_without_a_reader_stay_out_of_the_cache_and_survive_a_power_cut(string format)
    {
        const int Bytes = 10_001;
        const int Count = 400;
        Skip.If(format == Ext4 && Environment.OSVersion.Version < new Version(5, 16), "ext4 needs Linux 5.16.");
        using PrivateMount mount = Mount(format);
        Skip.IfNot(mount.TryRun("xfs_io -V", out string missing), missing);
        await using var ambry = new AmbryProcess(Path.Combine(mount.Path, "data"));
        SignedClient client = await StartWithBucketAsync(ambry);
        for (int append = 0; append < 1100; append++)
        {
            (await client.SendAsync("PUT", $"/direct/first-{append}")).Status.ShouldBe(200);
        }

        long contentBefore = CachedBytesOf(mount);
        foreach (int[] numbers in Enumerable.Range(0, Count).Chunk(8))
        {
            RawResponse[] puts = await Task.WhenAll(numbers.Select(
                number => client.SendAsync("PUT", PathOf(number), body: TestContent.Bytes(number, Bytes))));
            puts.ShouldAllBe(put => put.Status == 200);
        }

        (CachedBytesOf(mount) - contentBefore).ShouldBeLessThan(Count * Bytes / 10);

        // The node log began with a cached megabyte of zeros, and the keys have displaced some.
        CachedBytesOf(mount, "mapping/log").ShouldBeLessThan(1 << 20);
        await CutPowerAsync(mount, ambry);
        for (int append = 1000; append < 1100; append++)
        {
            (await client.SendAsync("GET", $"/direct/first-{append}")).Status.ShouldBe(200);
        }

        for (int number = 0; number < Count; number++)
        {
            RawResponse read = await client.SendAsync("GET", PathOf(number));
            (read.Status, read.Body.AsSpan().SequenceEqual(TestContent.Bytes(number, Bytes)))
                .ShouldBe((200, true), PathOf(number));
        }
    }

    /// <param name="hasRoom">True gives it idle cores. False gives it too little memory to cache an upload.</param>
    private static AmbryProcess Create(PrivateMount mount, bool hasRoom)
    {
        var ambry = new AmbryProcess(Path.Combine(mount.Path, "data"));
        var (name, value) = hasRoom ? ("DOTNET_PROCESSOR_COUNT", "8") : ("DOTNET_GCHeapHardLimit", "30000000");
        ambry.Variables[name] = value;

        // The server would otherwise see how busy the machine is.
        ambry.Wrapper = hasRoom ? ["unshare", "-m", "sh", "-ec", HideLoad, "sh"] : [];
        return ambry;
    }

    private static async Task<SignedClient> StartWithBucketAsync(AmbryProcess ambry, params string[] flags)
    {
        await ambry.StartAsync(flags);
        var client = new SignedClient(ambry);
        (await client.SendAsync("PUT", "/direct")).Status.ShouldBe(200);
        return client;
    }

    /// <summary>Loses the journal and the dirty pages, and starts again.</summary>
    private static async Task CutPowerAsync(PrivateMount mount, AmbryProcess ambry)
    {
        mount.Run("xfs_io -x -c shutdown $1/mnt");
        await ambry.KillAsync();
        mount.Run("umount $1/mnt && mount -o loop $1/img $1/mnt");
        await ambry.StartAsync();
    }

    private static long CachedBytesOf(PrivateMount mount, string folder = "disk0")
    {
        string count = $"find $1/mnt/data/{folder} -type f -exec fincore -nb -o RES {{}} +";
        Skip.IfNot(mount.TryRun(count, out string resident), resident);
        return resident.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Sum(line => long.Parse(line, CultureInfo.InvariantCulture));
    }

    private static PrivateMount Mount(string format)
    {
        var mount = PrivateMount.TryCreate(
            $"truncate -s 2G $1/img; {format} $1/img >&2; mount -o loop $1/img $1/mnt; mkdir $1/mnt/data",
            out string reason);
        Skip.If(mount is null, reason);
        return mount;
    }

    private static string PathOf(int number) => string.Create(CultureInfo.InvariantCulture, $"/direct/{number}");

    private static byte[] Content(int number) => TestContent.Bytes(number, Sizes[number % Sizes.Length]);
}
