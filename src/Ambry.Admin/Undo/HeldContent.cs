using System.Security.Cryptography;
using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Protocol;

namespace Ambry.Admin.Undo;

/// <summary>
/// The content of an erased object that the disks may still hold. Settings keep these until the content is gone, so
/// that a repeated erasure checks them although their rows are gone; docs/formats.md, "Metadata: undo". Methods throw
/// <see cref="IOException"/> if the metadata store is unavailable. Immutable.
/// </summary>
internal sealed record HeldContent(BlobId Blob, string Bucket, string Key)
{
    private const string SettingName = "undo-held";

    /// <summary>The first setting keeps this many of the newest, because earlier releases read no other.</summary>
    private const int NewestMin = 1000;

    /// <summary>With the longest keys, a page and the newest still fit into one setting.</summary>
    private const int PageLines = 500;

    /// <summary>Lines move only from the first setting to a page, so this order misses none.</summary>
    public static IAsyncEnumerable<(string Page, HeldContent[] Lines)> ReadAsync(
        ISystemSettings settings, CancellationToken token) =>
        settings.ScanAsync(SettingName, token).Select(stored => (stored.Name, Parse(stored).ToArray()));

    public static async Task AddAsync(ISystemSettings settings, List<HeldContent> more, CancellationToken token)
    {
        Require(await settings.UpdateAsync(SettingName, ChangeAsync, token));

        async ValueTask<byte[]?> ChangeAsync(Setting? stored)
        {
            HeldContent[] all = [.. Parse(stored).Union(more)];
            int moved = 0;
            for (; all.Length - moved >= NewestMin + PageLines; moved += PageLines)
            {
                byte[] page = Format(all.Skip(moved).Take(PageLines))!;
                string name = $"{SettingName}/{Convert.ToHexStringLower(SHA256.HashData(page))}";
                Require((await settings.PutAsync(name, page, expectedVersion: null, token)).Error);
            }

            return Format(all.Skip(moved));
        }
    }

    public static async Task RemoveAsync(
        ISystemSettings settings, string page, IEnumerable<HeldContent> gone, CancellationToken token) =>
        Require(await settings.UpdateAsync(page, stored => Format(Parse(stored).Except(gone)), token));

    public bool IsIn(TrashRange range) => range.Bucket.Name == Bucket
        && Encoding.UTF8.GetBytes(Key) is var key
        && key.AsSpan().StartsWith(range.Prefix.Span)
        && (!range.IsKey || key.Length == range.Prefix.Length);

    private static void Require(MetadataError error)
    {
        if (error != MetadataError.None)
        {
            throw new IOException($"the metadata store cannot record the erasure: {error}");
        }
    }

    private static byte[]? Format(IEnumerable<HeldContent> all)
    {
        string text = string.Concat(all.Select(one => $"{one.Blob} {one.Bucket} {Uri.EscapeDataString(one.Key)}\n"));
        return text is "" ? null : Encoding.UTF8.GetBytes(text);
    }

    private static IEnumerable<HeldContent> Parse(Setting? stored)
    {
        foreach (string line in stored is null ? [] : Encoding.UTF8.GetString(stored.Value.Span).Split('\n'))
        {
            if (line.Split(' ') is [var id, var bucket, var key] && BlobId.TryParse(id, out BlobId blob))
            {
                yield return new HeldContent(blob, bucket, Uri.UnescapeDataString(key));
            }
        }
    }
}
