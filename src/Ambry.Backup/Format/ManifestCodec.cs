using System.Buffers.Binary;
using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Metadata;

namespace Ambry.Backup.Format;

/// <summary>A manifest as compressed JSON; docs/formats.md, "Backups". Pure.</summary>
internal static class ManifestCodec
{
    /// <summary>The format of a target's files, which changes only if an older reader would misread them.</summary>
    public const int Format = 1;

    /// <summary>The bound of the text and of the file: about three million packs, or 90 TB.</summary>
    public const int BytesMax = 512 << 20;

    /// <summary>A row of 5 TiB has 12 MB of extents.</summary>
    public const int PageBytesMax = 64 << 20;

    public const int PackBytesMax = 32 << 20;

    /// <summary>Deflate cannot shrink more than this, so a larger claim is false and gets no memory.</summary>
    private const int RatioMax = 1032;

    public static ReadOnlyMemory<byte> Encode(BackupManifest manifest) =>
        Compress(JsonSerializer.SerializeToUtf8Bytes(manifest, FormatJson.Default.BackupManifest));

    public static BackupManifest Decode(ArraySegment<byte> packed, string id)
    {
        string path = BackupNames.OfManifest(id);
        int length = packed.Count < 4 ? -1 : BinaryPrimitives.ReadInt32LittleEndian(packed.AsSpan()[^4..]);
        byte[] text = TryExpand(packed, length, BytesMax) ?? throw BackupException.Damaged(path, "it is not gzip");
        RequireKnownFormat(TryParse(text, FormatJson.Default.FormatNumber)?.Format, path);
        if (TryParse(text, FormatJson.Default.BackupManifest) is not { } manifest || !IsConsistent(manifest))
        {
            throw BackupException.Damaged(path, "it is no manifest");
        }

        return manifest.Backup.Id == id ? manifest : throw BackupException.Damaged(path, "it has another's content");
    }

    public static void RequireKnownFormat(int? format, string path)
    {
        if (format > Format)
        {
            throw new BackupException(
                BackupFault.NewerFormat, $"The backup's file {path} has format {format}. Use a later release.");
        }
    }

    public static T? TryParse<T>(
        ReadOnlySpan<byte> text, System.Text.Json.Serialization.Metadata.JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(text, type);
        }
        catch (Exception fault) when (
            fault is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }

    public static ReadOnlyMemory<byte> Compress(ReadOnlySpan<byte> text)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, new ZLibCompressionOptions { CompressionLevel = 2 }, leaveOpen: true))
        {
            gzip.Write(text);
        }

        return packed.GetBuffer().AsMemory(0, (int)packed.Length);
    }

    /// <summary>Returns null unless the text has exactly this length.</summary>
    public static byte[]? TryExpand(ArraySegment<byte> packed, int length, int lengthMax)
    {
        if (length < 0 || length > Math.Min(lengthMax, (long)packed.Count * RatioMax))
        {
            return null;
        }

        try
        {
            using var gzip = new GZipStream(
                new MemoryStream(packed.Array!, packed.Offset, packed.Count), CompressionMode.Decompress);
            byte[] text = GC.AllocateUninitializedArray<byte>(length);
            gzip.ReadExactly(text);
            return gzip.ReadByte() < 0 ? text : null;
        }
        catch (Exception fault) when (fault is InvalidDataException or IOException)
        {
            return null;
        }
    }

    public static int Compare(string bucket, ObjectKey key, string otherBucket, ObjectKey otherKey) =>
        string.CompareOrdinal(bucket, otherBucket) is not 0 and var order ? order : key.CompareTo(otherKey);

    private static bool IsConsistent(BackupManifest manifest)
    {
        (var packs, var pages) = (manifest.Packs, manifest.Pages);

        // A partial manifest ends with its base's pages, the first of which may overlap the run's last.
        return manifest.Format == Format && manifest.Backup.Marks.Notes.All(note => note is not null)
            && packs.All(IsConsistent) && pages.All(IsConsistent)
            && packs.Zip(packs.Skip(1), (one, next) => string.CompareOrdinal(one.Name, next.Name)).All(o => o < 0)
            && (manifest.Backup.IsPartial || (pages.Sum(page => (long)page.Rows) == manifest.Backup.Versions
                && pages.Zip(pages.Skip(1), (a, b) => Compare(a.Bucket, a.Last, b.Bucket, b.First)).All(o => o <= 0)));
    }

    private static bool IsConsistent(PackEntry? pack) =>
        pack is { PlainBytes: > 0 and <= PackBytesMax } && BackupNames.IsPack(pack.Name);

    private static bool IsConsistent(PageEntry? page) =>
        page is { Rows: > 0, Bucket.Length: > 0 } && page.First.CompareTo(page.Last) <= 0
        && page.Extents.All(extent => extent is { Pack: not null, Offset: >= 0, Length: > 0 })
        && page.Extents.Sum(extent => (long)extent.Length) <= PageBytesMax;
}

/// <summary>The file that marks a target, in plain JSON.</summary>
/// <param name="KeyCheck">See <see cref="BackupKey.CheckFor"/>.</param>
internal sealed record TargetMarker(int Format, string Store, string KeyCheck);

internal sealed record FormatNumber(int Format);

internal sealed class ObjectKeyJson : JsonConverter<ObjectKey>
{
    public override ObjectKey Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        RowCodec.ReadKey(JsonElement.ParseValue(ref reader));

    public override void Write(Utf8JsonWriter writer, ObjectKey value, JsonSerializerOptions options) =>
        RowCodec.WriteKey(writer, value);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    IgnoreReadOnlyProperties = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    Converters = [typeof(ObjectKeyJson)])]
[JsonSerializable(typeof(BackupManifest))]
[JsonSerializable(typeof(TargetMarker))]
[JsonSerializable(typeof(FormatNumber))]
internal sealed partial class FormatJson : JsonSerializerContext;
