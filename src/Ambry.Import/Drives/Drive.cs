using System.Text.Json;
using Ambry.Disks;
using Ambry.Import.Sources;

namespace Ambry.Import.Drives;

/// <summary>One of MinIO's drives, as its format.json describes it. Calls block. Immutable.</summary>
/// <param name="Sets">The ids of the drives in each erasure set of its pool.</param>
internal sealed record Drive(PlainFolder Files, string Deployment, string Id, string[][] Sets)
{
    public const string System = ".minio.sys";
    public const string FormatPath = $"{System}/format.json";
    public const string IsPlain = "has MinIO's old plain layout";

    private const int FileBytesMax = 4 << 20;

    /// <summary>Whether MinIO was still filling it, so that it may lack any version.</summary>
    public bool IsHealing { get; private init; }

    /// <summary>Its place in its erasure set, from 0. The order of the command line plays no part.</summary>
    public int Position { get; } = Sets.Max(set => Array.IndexOf(set, Id));

    public bool IsMounted => Files.Find(FormatPath) is not null;

    /// <summary>Whether an exception means that one drive cannot supply something.</summary>
    public static bool IsFault(Exception fault) => Packed.IsMalformed(fault)
        || (fault is JsonException or UnauthorizedAccessException or (IOException and not SourceException)
            && !DiskException.IsProcessLimit(fault));

    /// <summary>Returns null, and the predicate of a sentence, for a folder that is no usable drive.</summary>
    public static Drive? TryOpen(string path, out string fault)
    {
        try
        {
            var files = new PlainFolder(path);
            var format = Read(files, FormatPath) is { } json
                ? JsonSerializer.Deserialize<FormatFile>(json, JsonSerializerOptions.Web)
                : null;
            fault = format is null ? $"has no {FormatPath}"
                : format.Format == "fs" ? IsPlain
                : "has an unknown version of MinIO's format";
            return format is { Version: "1", Format: "xl" or "xl-single", Xl: { Version: "3", This: { } id } xl }
                && xl.Sets?.All(set => set is [not null, ..]) == true && xl.Sets.Any(set => set.Contains(id))
                    ? new Drive(files, format.Id ?? "", id, xl.Sets) { IsHealing = IsBeingHealed(files) }
                    : null;
        }
        catch (Exception failure) when (IsFault(failure))
        {
            fault = failure is JsonException ? $"has a damaged {FormatPath}" : $"cannot be read ({failure.Message})";
            return null;
        }
    }

    private static bool IsBeingHealed(PlainFolder files)
    {
        try
        {
            return Read(files, $"{System}/buckets/.healing.bin") is { } state
                && !new Packed(state).ToMap().GetValueOrDefault("Finished").IsTrue;
        }
        catch (Exception fault) when (IsFault(fault))
        {
            return true;
        }
    }

    private static byte[]? Read(PlainFolder files, string path)
    {
        if (files.Find(path) is not { } entry)
        {
            return null;
        }

        byte[] bytes = new byte[Math.Min(entry.SizeBytes, FileBytesMax)];
        using Stream file = files.OpenRead(path);
        file.ReadExactly(bytes);
        return bytes;
    }

    private sealed record FormatFile(string? Version, string? Format, string? Id, Membership? Xl);

    private sealed record Membership(string? Version, string? This, string[][]? Sets);
}
