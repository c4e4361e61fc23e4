using System.Buffers.Binary;
using System.Diagnostics.Metrics;
using System.IO.Hashing;
using System.Text;
using Ambry.Import.Copying;
using Ambry.Import.Drives;
using Ambry.Import.Sources;
using MessagePack;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Import;

/// <summary>Four drives with the code 2+2. The suite `import` has those of a real MinIO.</summary>
public sealed class DriveSourceTests : IDisposable
{
    private static readonly SourceBucket Bucket = new("media", true, false, false);

    /// <summary>"hello\n" as a MinIO stored it, each fragment behind its checksum.</summary>
    private static readonly string[] Fragments =
    [
        "e8d34db55e43ee8c5e8d537c85c48592abc525dd7c80811628467f385c24453768656c",
        "d9a5e801231ad2d759fd2ac99216728ba657c779713fd3340f797b9c31cc4fee6c6f0a",
        "257015822fc184ba104b991bad41da42fd45bcdabf5cfd2db204ed33a88b393d6071a0",
        "476e531627659beeb7cc888b13efdedaeeb76ce3eaa309c8bcef315fcba94e4c647bc6",
    ];

    private readonly string _top = Directory.CreateTempSubdirectory("ambry-drives-").FullName;
    private readonly string[] _drives;

    public DriveSourceTests()
    {
        _drives = [.. Enumerable.Range(0, 4).Select(drive => $"{_top}/{drive}")];
        for (int drive = 0; drive < 4; drive++)
        {
            string membership = $$"""{"version":"3","this":"{{drive}}","sets":[["0","1","2","3"]]}""";
            string format = $$"""{"version":"1","format":"xl","id":"x","xl":{{membership}}}""";
            Write(drive, Drive.FormatPath, Encoding.UTF8.GetBytes(format));
        }
    }

    public void Dispose() => Directory.Delete(_top, recursive: true);

    /// <summary>A digit is a version's time. A drive may also lack it, or be damaged, missing or healing.</summary>
    [Theory]
    [InlineData("1111", "1 hello\n")]
    [InlineData("--11", "1 hello\n")]
    [InlineData("1m22", "2 hello\n")]
    [InlineData("d1d1", "1 hello\n")]
    [InlineData("2111", "1 hello\n")]
    [InlineData("1m--", "absent")]
    [InlineData("dd--", "absent")]
    [InlineData("1mh-", "only 1 of 4 drives")]
    [InlineData("12mm", "only 1 of 4 drives")]
    [InlineData("1ddm", "xl.meta is damaged")]
    public async Task A_version_is_absent_only_if_no_majority_can_have_it(string states, string expected)
    {
        foreach ((int drive, char state) in states.Index().Where(one => one.Item != '-'))
        {
            string path = state switch
            {
                'm' => Drive.FormatPath,
                'h' => ".minio.sys/buckets/.healing.bin",
                _ => "media/k/xl.meta",
            };
            Write(drive, path, char.IsDigit(state) ? FileOf(SectionOf(drive, state - '0'), drive) : [0x80]);
        }

        (await ReadAsync(Open())).ShouldContain(expected);
    }

    /// <summary>After such a copy, EcIndex is the drive's position, and only EcDist names its fragment.</summary>
    [Theory]
    [InlineData(2, 3, 4, 1)]
    [InlineData(3, 4, 1, 2)]
    [InlineData(4, 1, 2, 3)]
    public async Task A_key_that_was_copied_onto_itself_keeps_its_bytes(params int[] order)
    {
        foreach ((int drive, int fragment) in order.Index())
        {
            Write(drive, "media/k/xl.meta", FileOf(SectionOf(drive, 1, string.Join(',', order)), fragment - 1));
        }

        (await ReadAsync(Open())).ShouldBe("1 hello\n");
        (await ReadAsync(new DriveSource([_drives[3], _drives[1]], watch: null))).ShouldBe("1 hello\n");
    }

    [Fact]
    public async Task No_waiver_accepts_decoded_content_that_contradicts_its_etag()
    {
        for (int drive = 0; drive < 4; drive++)
        {
            Write(drive, "media/k/xl.meta", FileOf(SectionOf(drive, 1, etag: new string('1', 32)), drive));
        }

        using var meter = new Meter("test");
        DriveSource source = Open();
        SourceVersion version = await source.ListAsync(Bucket, new(), default).SingleAsync();
        SourceObject opened = await source.OpenAsync(Bucket, version, withContent: true, default);
        await using var content = new CheckedContent(version, opened, (_, _) => true, null, new(meter));

        (await Should.ThrowAsync<SourceException>(content.CopyToAsync(Stream.Null))).Message.ShouldContain("ETag");
        await Should.ThrowAsync<SourceException>(source.OpenRangeAsync(Bucket, version, 1, 2, default));
    }

    [Fact]
    public async Task A_copy_that_is_wrongly_marked_as_inline_is_read_from_its_files()
    {
        string folder = $"media/k/{new Guid("0123456789abcdef"u8, bigEndian: true)}";
        for (int drive = 0; drive < 4; drive++)
        {
            byte[] file = FileOf(SectionOf(drive, 1), drive);
            int inlineOffset = file.AsSpan().LastIndexOf(Pack("null")) - 2;
            Write(drive, "media/k/xl.meta", file[..inlineOffset]);
            Write(drive, $"{folder}/part.1", Convert.FromHexString(Fragments[drive]));
        }

        (await ReadAsync(Open())).ShouldBe("1 hello\n");
    }

    [Fact]
    public async Task An_inherited_lock_is_dropped_only_if_the_bucket_is_known_to_have_no_object_lock()
    {
        Put("k");
        SourceVersion version = await Open().ListAsync(Bucket, new(), default).SingleAsync();
        version.Stored!.Record.Headers["x-amz-object-lock-legal-hold"] = "ON";
        SourceBucket withoutRecord = (await Open().ReadSettingsAsync(Bucket.Name, default)).Bucket;

        CopyRules.FindRefusal(withoutRecord, version, canLock: false).ShouldNotBeNull().ShouldContain("it is locked");
        CopyRules.FindRefusal(Bucket with { IsKnownUnlocked = true }, version, canLock: false).ShouldBeNull();
    }

    [Fact]
    public async Task Drives_that_vanish_make_no_key_absent()
    {
        Put("k");
        DriveSource source = Open();
        Array.ForEach(_drives[1..], drive => Directory.Delete(drive, recursive: true));

        (await ReadAsync(source)).ShouldContain("vanished");
        await Should.ThrowAsync<SourceException>(ListAsync(source, new()));
        await Should.ThrowAsync<SourceException>(source.ListBucketsAsync(default));
    }

    [Fact]
    public async Task Every_listing_has_the_keys_that_its_bounds_select()
    {
        string[] keys = ["a", "a!", "a!/b", "a-b/c/d", "a/", "a/b", "a/b/", "a/b/c", "a0", "b/c", "é"];
        Array.ForEach(keys, Put);
        string[] bounds = ["", "a-", "a/a", "b/", "c", .. keys];
        DriveSource source = Open();

        foreach ((string prefix, string after) in bounds.SelectMany(_ => bounds, (one, other) => (one, other)))
        {
            (await ListAsync(source, new(DriveLayout.ToKey(prefix), After: DriveLayout.ToKey(after)))).ShouldBe(
                keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal))
                    .Where(key => string.CompareOrdinal(key, after) > 0),
                $"{prefix} after {after}");
        }

        (await ListAsync(source, new(DriveLayout.ToKey("a/"), DriveLayout.ToKey("/")))).ShouldBe(["a/", "a/b", "a/b/"]);
    }

    [Fact]
    public async Task A_removal_spares_the_keys_above_and_below()
    {
        Array.ForEach(["a", "a/b", "a/b/c", "d/e"], Put);
        foreach (Drive drive in Open().Layout.Drives)
        {
            Array.ForEach(["media/a/b", "media/d/e", "media/d/e"], folder => new KeyFile(drive, folder).Remove());
        }

        (await ListAsync(Open(), new())).ShouldBe(["a", "a/b/c"]);
        Directory.GetDirectories($"{_drives[0]}/media").ShouldHaveSingleItem();
    }

    /// <summary>The checksum fits, so that the damage reaches the decoder.</summary>
    [Fact]
    public async Task A_malformed_description_on_one_drive_is_outvoted()
    {
        Put("k");
        (DriveSource source, byte[] section) = (Open(), SectionOf(0, 1));
        var malformed = Enumerable.Range(0, section.Length).SelectMany(at => (byte[][])
        [
            section[..at],
            .. ((byte[])[0, 2, 5, 0xC0, 0xC1, 0xCF, 0xDD, 0xFF])
                .Select(value => (byte[])[.. section[..at], value, .. section[(at + 1)..]]),
        ]);

        foreach (byte[] one in malformed.Append([.. Enumerable.Repeat((byte)0x91, 1 << 20)]))
        {
            Write(0, "media/k/xl.meta", FileOf(one, 0));
            (await ReadAsync(source)).ShouldBe("1 hello\n", Convert.ToHexString([.. one.Take(300)]));
        }
    }

    [Fact]
    public async Task A_write_of_minio_ends_a_source_and_the_silence()
    {
        var time = new FakeTimeProvider();
        var watch = new MinioWatch(_drives, path => [path], time);
        var source = new DriveSource(_drives, watch);
        Write(2, ".minio.sys/tmp/probe", [1]);
        time.Advance(TimeSpan.FromSeconds(1));

        watch.Look().Running.ShouldNotBeNull();
        watch.Look().IsQuiet.ShouldBeFalse();
        time.Advance(TimeSpan.FromSeconds(40));
        watch.Look().IsQuiet.ShouldBeTrue();
        (await ReadAsync(source)).ShouldContain("since the import began");
    }

    [Fact]
    public async Task A_removal_waits_only_for_earlier_readers_of_its_keys()
    {
        var readers = new DriveReaders();
        using IDisposable other = readers.Enter("other");
        IDisposable listing = readers.Enter(key: null);
        Task drained = readers.DrainAsync(["k"], default);
        using IDisposable later = readers.Enter("k");

        drained.IsCompleted.ShouldBeFalse();
        listing.Dispose();
        await drained;
    }

    private static async Task<string> ReadAsync(DriveSource source)
    {
        try
        {
            if (await source.ListKeyAsync(Bucket, DriveLayout.ToKey("k"), default) is not [var version, ..])
            {
                return "absent";
            }

            await using SourceObject opened = await source.OpenAsync(Bucket, version, withContent: true, default);
            using var text = new StreamReader(opened.Content);
            return $"{version.LastModified.ToUnixTimeMilliseconds()} {await text.ReadToEndAsync()}";
        }
        catch (SourceException fault)
        {
            return fault.Message;
        }
    }

    private static async Task<List<string>> ListAsync(DriveSource source, SourceQuery query) =>
        await source.ListAsync(Bucket, query, default).Select(version => $"{version.Key}").ToListAsync();

    private static byte[] Pack(object value) => MessagePackSerializer.Serialize(value);

    private static byte[] SectionOf(int drive, int milliseconds, string order = "1,2,3,4", string etag = "e")
    {
        string body = $$$"""
            {"V2Obj":{"DDir":"0123456789abcdef","EcAlgo":1,"CSumAlgo":1,"EcM":2,"EcBSize":1048576,
            "EcIndex":{{{drive + 1}}},"EcDist":[{{{order}}}],"PartNums":[1],"PartSizes":[6],
            "MetaSys":{"x-minio-internal-inline-data":"true"},"MetaUsr":{"etag":"{{{etag}}}"},"Size":6}}
            """;
        object[] header = [new byte[16], milliseconds * 1_000_000, new byte[4], 1, 6];
        return [3, 3, 1, .. Pack(Pack(header)), .. Pack(MessagePackSerializer.ConvertFromJson(body))];
    }

    private static byte[] FileOf(byte[] section, int drive) =>
    [
        .. "XL2 "u8, 1, 0, 3, 0, 0xC6, .. BigEndian((uint)section.Length), .. section,
        0xCE, .. BigEndian((uint)XxHash64.HashToUInt64(section)),
        1, 0x81, .. Pack("null"), .. Pack(Convert.FromHexString(Fragments[drive])),
    ];

    private static byte[] BigEndian(uint value) => BitConverter.GetBytes(BinaryPrimitives.ReverseEndianness(value));

    private DriveSource Open() => new DriveSource(_drives, watch: null).Checked();

    private void Put(string key)
    {
        for (int drive = 0; drive < 4; drive++)
        {
            Write(drive, $"media/{XlMeta.FolderOf(key)}/xl.meta", FileOf(SectionOf(drive, 1), drive));
        }
    }

    private void Write(int drive, string path, byte[] bytes)
    {
        string full = $"{_drives[drive]}/{path}";
        Directory.CreateDirectory(Path.GetDirectoryName(full)!);
        File.Delete(full);
        File.WriteAllBytes(full, bytes);
    }
}
