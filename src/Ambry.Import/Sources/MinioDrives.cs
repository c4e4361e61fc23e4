using System.IO.Compression;
using System.Text;
using Ambry.Import.Drives;
using Ambry.Metadata;
using Ambry.S3.Client;
using Ambry.S3.Minio;

namespace Ambry.Import.Sources;

/// <summary>
/// Reads the files xl.meta on MinIO's drives, by the admin call behind `mc support inspect`. Each key has one in the
/// folder of its name. Thread safe.
/// </summary>
internal sealed class MinioDrives(S3Calls calls)
{
    private const string MetaFile = "/xl.meta";
    private const string FormatFile = ".minio.sys/format.json";

    /// <summary>A pattern for this text. Some releases refuse escapes and "..", so it may match others too.</summary>
    public static string Quote(string text) =>
        string.Concat(text.Select(c => c is '*' or '[' or '\\' ? '?' : c))
            .Replace("..", ".?", StringComparison.Ordinal);

    public static string PatternOf(ObjectKey key) => Quote(XlMeta.FolderOf($"{key}"));

    /// <summary>Returns the versions that any drive has, by key and newest first, without sizes and ETags.</summary>
    /// <param name="pattern">Of the keys; "**" stands for a folder and all below it.</param>
    /// <exception cref="S3ClientException">MinIO refuses the call.</exception>
    public Task<List<SourceVersion>> SearchAsync(string bucket, string pattern, CancellationToken token) =>
        InspectAsync(bucket, bucket, pattern, zip => VersionsIn(zip, bucket), token);

    /// <summary>An empty result proves something only if "**" finds the bucket's own description.</summary>
    /// <exception cref="S3ClientException">MinIO refuses the call.</exception>
    public Task<bool> CanSearchAsync(string bucket, CancellationToken token) => InspectAsync(
        bucket, ".minio.sys", $"buckets/{bucket}/.metadata.bin**", zip => Named(zip, MetaFile).Any(), token);

    /// <exception cref="SourceException">The archive or one of its files is damaged.</exception>
    public static T Unpack<T>(byte[] archive, Func<ZipArchive, T> read)
    {
        try
        {
            using var zip = new ZipArchive(new MemoryStream(archive), ZipArchiveMode.Read);
            return read(zip);
        }
        catch (Exception fault) when (fault is NotSupportedException || Packed.IsMalformed(fault))
        {
            throw SourceException.Refused("MinIO describes them in an unknown format");
        }
    }

    private static IEnumerable<ZipArchiveEntry> Named(ZipArchive zip, string end) =>
        zip.Entries.Where(entry => entry.FullName.EndsWith(end, StringComparison.Ordinal));

    public static List<SourceVersion> VersionsIn(ZipArchive zip, string bucket)
    {
        string[] roots = [.. Named(zip, FormatFile).Select(one => $"{one.FullName[..^FormatFile.Length]}{bucket}/")];
        List<(SourceVersion Version, long Nanoseconds)> found = [];
        foreach (ZipArchiveEntry entry in Named(zip, MetaFile))
        {
            string folder = entry.FullName[..^MetaFile.Length];
            string root = Array.Find(roots, one => folder.StartsWith(one, StringComparison.Ordinal))
                ?? throw new InvalidDataException();
            var key = new ObjectKey(Encoding.UTF8.GetBytes(XlMeta.KeyOf(folder[root.Length..])));
            using Stream file = entry.Open();
            foreach (XlEntry one in XlMeta.ReadEntries(file, entry.Length, needsBodies: false))
            {
                var version = new SourceVersion(key, one.Id, 0, "", one.Time) { IsMarker = one.IsMarker };
                found.Add((version with { IsHidden = true }, one.Nanoseconds));
            }
        }

        var newestFirst = found.OrderByDescending(one => one.Nanoseconds).Select(one => one.Version);
        return [.. newestFirst.DistinctBy(one => (one.Key, one.Id)).OrderBy(one => one.Key)];
    }

    private async Task<T> InspectAsync<T>(
        string bucket, string volume, string pattern, Func<ZipArchive, T> read, CancellationToken token)
    {
        var request = new ClientRequest(HttpMethod.Get, "minio/admin/v3/inspect-data")
        {
            Query = [("volume", volume), ("file", pattern + MetaFile)],
            Region = "",
        };
        byte[] answer = await calls.RunOnObjectAsync(bucket, stop => ReadAsync(request, stop), token);
        return Unpack(MinioPayload.TryOpenInspection(answer) ?? [], read);
    }

    private async Task<byte[]> ReadAsync(ClientRequest request, CancellationToken token)
    {
        try
        {
            return await calls.Client.SendAsync(request, token);
        }
        catch (HttpRequestException fault) when (fault.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded)
        {
            throw SourceException.Refused("their descriptions exceed 16 MiB; rename the key that hides them");
        }
    }
}
