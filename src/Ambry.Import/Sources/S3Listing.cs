using System.Globalization;
using System.Net;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using System.Xml.Linq;
using Ambry.Metadata;
using Ambry.S3.Client;

namespace Ambry.Import.Sources;

/// <summary>Pages through the listing of an S3 source. A page may be empty although more follow. Stateless.</summary>
internal static partial class S3Listing
{
    private const int PageMax = 1000;

    public static async IAsyncEnumerable<SourceVersion> ListAsync(
        S3Calls calls, SourceBucket bucket, SourceQuery query, [EnumeratorCancellation] CancellationToken token)
    {
        // MinIO refuses a marker outside the prefix.
        bool isInside = query.After.Span.StartsWith(query.Prefix.Span);
        if (!Utf8.IsValid(query.Prefix.Span) || (!isInside && query.After.CompareTo(query.Prefix) > 0))
        {
            yield break;
        }

        bool byVersions = bucket.HasVersions && !query.IsCurrentOnly;
        (string, string?)[]? position =
            [(byVersions ? "key-marker" : "start-after", isInside ? OrNull(query.After) : null)];
        for (int size = Math.Clamp(query.FirstPage, 1, PageMax); position is not null; size = PageMax)
        {
            var request = new ClientRequest(HttpMethod.Get, bucket.Name)
            {
                Query =
                [
                    byVersions ? ("versions", "") : ("list-type", "2"), ("encoding-type", "url"),
                    ("prefix", OrNull(query.Prefix)), ("delimiter", OrNull(query.Delimiter)), ("max-keys", $"{size}"),
                    .. position,
                ],
            };
            if (await ReadAsync(calls, request, query, byVersions, position, token) is not var (entries, next))
            {
                await foreach (SourceVersion entry in ListAroundAsync(calls, bucket, query, token))
                {
                    yield return entry;
                }

                yield break;
            }

            position = next;
            foreach (SourceVersion entry in entries.Where(entry => entry.Key != query.After))
            {
                yield return entry;
            }
        }
    }

    private static string? OrNull(ObjectKey text) => text.Span.IsEmpty ? null : text.ToString();

    /// <summary>Lists from before the part of the prefix or marker that MinIO refuses in any name.</summary>
    private static IAsyncEnumerable<SourceVersion> ListAroundAsync(
        S3Calls calls, SourceBucket bucket, SourceQuery query, CancellationToken token)
    {
        // The prefix "." is refused too, although the key ".a" is valid.
        if (InvalidAtMinio().IsMatch($"{query.Prefix}a"))
        {
            return AsyncEnumerable.Empty<SourceVersion>();
        }

        return ListAsync(calls, bucket, query with { Prefix = Cut(query.Prefix), After = Cut(query.After) }, token)
            .Where(entry => entry.Key.CompareTo(query.After) > 0 && entry.Key.CompareTo(query.Prefix) >= 0)
            .TakeWhile(entry => entry.Key.Span.StartsWith(query.Prefix.Span));

        static ObjectKey Cut(ObjectKey text) => new(Encoding.UTF8.GetBytes(InvalidAtMinio().Split($"{text}")[0]));
    }

    [GeneratedRegex(@"(?<=^|[/\\])\s*\.\.?\s*(?:[/\\]|$)|(?<=/)/|\x00")]
    public static partial Regex InvalidAtMinio();

    /// <summary>
    /// Returns null if MinIO refuses the query's prefix or marker. The document is much larger than its entries, so it
    /// does not outlive this call.
    /// </summary>
    private static async Task<(List<SourceVersion> Entries, (string, string?)[]? Next)?> ReadAsync(
        S3Calls calls,
        ClientRequest request,
        SourceQuery query,
        bool byVersions,
        (string, string?)[] position,
        CancellationToken token)
    {
        try
        {
            XElement page = await calls.ReadAsync(request, token);

            // Another document would pass for an empty bucket.
            if (!page.Name.LocalName.StartsWith("List", StringComparison.Ordinal)
                || page.Text("IsTruncated") is null || (byVersions && page.Children("Contents").Any()))
            {
                throw SourceException.Refused("the source does not answer with a listing");
            }

            List<SourceVersion> entries = EntriesOf(page);
            return (entries, NextOf(page, entries, byVersions, position));
        }
        catch (S3ClientException refusal) when (refusal.Code.StartsWith("XMinioInvalid", StringComparison.Ordinal)
            && (InvalidAtMinio().IsMatch($"{query.Prefix}") || InvalidAtMinio().IsMatch($"{query.After}")))
        {
            return null;
        }
        catch (S3ClientException refusal)
        {
            throw new SourceException(
                refusal.Code == "NoSuchBucket" ? SourceFault.Changed : SourceFault.Refused,
                $"it cannot be listed: {S3Calls.Describe(refusal)}");
        }
    }

    /// <param name="entries">Loses those that the next page repeats.</param>
    private static (string, string?)[]? NextOf(
        XElement page, List<SourceVersion> entries, bool byVersions, (string, string?)[] present)
    {
        if (page.Text("IsTruncated") != "true")
        {
            return null;
        }

        (string, string? Value)[] next = byVersions
            ?
            [
                ("key-marker", Decode(page, page.Text("NextKeyMarker"))),
                ("version-id-marker", page.Text("NextVersionIdMarker") is { Length: > 0 } id ? id : null),
            ]
            : [("continuation-token", page.Text("NextContinuationToken"))];
        if (byVersions && string.IsNullOrEmpty(next[0].Value) && entries is [var first, ..])
        {
            // GCS names no marker. The next page starts after a whole key, unless one key fills this page.
            ObjectKey open = entries[^1].Key;
            entries.RemoveAll(entry => entry.Key == open && first.Key != open);
            string? within = first.Key == open && !first.IsPrefix ? entries[^1].Id ?? "null" : null;
            next = [("key-marker", $"{entries[^1].Key}"), ("version-id-marker", within)];
        }

        return string.IsNullOrEmpty(next[0].Value) || next.SequenceEqual(present)
            ? throw SourceException.Refused("the source's listing does not advance")
            : next;
    }

    private static string Decode(XElement page, string? text) =>
        page.Text("EncodingType") == "url" ? WebUtility.UrlDecode(text ?? "") : text ?? "";

    private static List<SourceVersion> EntriesOf(XElement page)
    {
        bool isEncoded = page.Text("EncodingType") == "url";
        ObjectKey KeyOf(string? text) =>
            new(Encoding.UTF8.GetBytes(isEncoded ? WebUtility.UrlDecode(text ?? "") : text ?? ""));
        List<SourceVersion> entries =
        [
            .. page.Elements().Where(item => item.Name.LocalName is "Contents" or "Version" or "DeleteMarker")
                .Select(item => ToVersion(KeyOf(item.Text("Key")), item)),
        ];

        // Some stores list all markers of a page after its objects, and all list the common prefixes apart.
        int first = entries.FindIndex(entry => entry.IsMarker);
        if (first > 0 && entries.Skip(first).All(entry => entry.IsMarker))
        {
            entries = Merge(entries[..first], entries[first..]);
        }

        var prefixes =
            page.Children("CommonPrefixes").Select(item => SourceVersion.OfPrefix(KeyOf(item.Text("Prefix"))));
        return Merge(entries, [.. prefixes]);
    }

    private static List<SourceVersion> Merge(List<SourceVersion> left, List<SourceVersion> right)
    {
        var merged = new List<SourceVersion>(left.Count + right.Count);
        int next = 0;
        foreach (SourceVersion entry in left)
        {
            while (next < right.Count && IsBefore(right[next], entry))
            {
                merged.Add(right[next++]);
            }

            merged.Add(entry);
        }

        merged.AddRange(right.Skip(next));
        return merged;
    }

    private static bool IsBefore(SourceVersion one, SourceVersion other) => one.Key == other.Key
        ? one.IsLatest || (!other.IsLatest && one.LastModified > other.LastModified)
        : one.Key.CompareTo(other.Key) < 0;

    private static SourceVersion ToVersion(ObjectKey key, XElement item)
    {
        bool isMarker = item.Name.LocalName == "DeleteMarker";
        long size = 0;
        if (!DateTimeOffset.TryParse(
                item.Text("LastModified"), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            || !(isMarker
                || long.TryParse(item.Text("Size"), NumberStyles.None, CultureInfo.InvariantCulture, out size)))
        {
            throw SourceException.Refused($"the source lists {key} without its size or time");
        }

        string? id = item.Text("VersionId") is { Length: > 0 } text and not "null" ? text : null;
        return new(
            key, id, size, isMarker ? "" : item.Text("ETag")?.Trim('"') ?? "", SourceVersion.ToMilliseconds(time))
        {
            IsMarker = isMarker,
            IsLatest = item.Text("IsLatest") != "false",
            StorageClass = item.Text("StorageClass"),
        };
    }
}
