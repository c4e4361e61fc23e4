using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Protocol;

namespace Ambry.Admin.Undo;

/// <summary>
/// The content of an erased object that a copy may hold. A setting keeps the newest, so that a repeated erasure checks
/// them although their rows are gone; docs/formats.md, "Metadata: undo". Immutable.
/// </summary>
internal sealed record HeldContent(BlobId Blob, string Bucket, string Key)
{
    private const string SettingName = "undo-held";

    /// <summary>With the longest keys, they take half of a setting.</summary>
    private const int KeptMax = 1000;

    public static async Task<IEnumerable<HeldContent>> ReadAsync(ISystemSettings settings, CancellationToken token) =>
        Parse(await settings.FindAsync(SettingName, token));

    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public static async Task ChangeAsync(
        ISystemSettings settings,
        Func<IEnumerable<HeldContent>, IEnumerable<HeldContent>> change,
        CancellationToken token)
    {
        MetadataError error = await settings.UpdateAsync(SettingName, stored => Format(change(Parse(stored))), token);
        if (error != MetadataError.None)
        {
            throw new IOException($"the metadata store cannot answer: {error}");
        }
    }

    public bool IsIn(TrashRange range) => range.Bucket.Name == Bucket
        && Encoding.UTF8.GetBytes(Key) is var key
        && key.AsSpan().StartsWith(range.Prefix.Span)
        && (!range.IsKey || key.Length == range.Prefix.Length);

    private static byte[]? Format(IEnumerable<HeldContent> all)
    {
        string text = string.Concat(
            all.TakeLast(KeptMax).Select(one => $"{one.Blob} {one.Bucket} {Uri.EscapeDataString(one.Key)}\n"));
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
