using System.Globalization;
using System.Net;
using System.Runtime.CompilerServices;
using System.Xml.Linq;
using Ambry.S3.Client;

namespace Ambry.Backup.Targets;

/// <summary>Lists the versions below a target's prefix, also on servers that keep none. Thread safe.</summary>
/// <param name="prefix">Empty, or with a final slash.</param>
internal sealed class S3Versions(S3Client s3, S3Calls calls, string bucket, string prefix)
{
    private volatile bool _isUnsupported;

    /// <summary>By path, and a path's newest version first.</summary>
    public async IAsyncEnumerable<S3Version> ListAsync(string start, [EnumeratorCancellation] CancellationToken token)
    {
        (string? Key, string? Version) after = default;
        do
        {
            XElement page = await calls.RunAsync(start, (_, limit) => ReadAsync(start, after, limit), token);
            string? key = null;
            foreach (XElement item in page.Elements()
                .Where(one => one.Name.LocalName is "Version" or "DeleteMarker" or "Contents"))
            {
                key = item.Text("Key");
                yield return key?.StartsWith(prefix + start, StringComparison.Ordinal) == true
                    && long.TryParse(item.Text("Size") ?? "0", CultureInfo.InvariantCulture, out long size)
                    ? new(key[prefix.Length..], item.Text("VersionId"), size, item.Name.LocalName == "DeleteMarker")
                    : throw Malformed();
            }

            var next = (Key: page.Text("NextKeyMarker") ?? key, page.Text("NextVersionIdMarker"));
            after = page.Text("IsTruncated") != "true" ? default
                : next.Key is { Length: > 0 } && next != after ? next
                : throw Malformed();
        }
        while (after.Key is not null);
    }

    private async Task<XElement> ReadAsync(string start, (string? Key, string? Version) after, CancellationToken token)
    {
        bool isPlain = _isUnsupported;
        var request = new ClientRequest(HttpMethod.Get, bucket)
        {
            Query = isPlain
                ? [("prefix", prefix + start), ("marker", after.Key)]
                :
                [
                    ("versions", ""), ("prefix", prefix + start), ("key-marker", after.Key),
                    ("version-id-marker", after.Version is "" ? null : after.Version),
                ],
        };
        try
        {
            // Any other document would pass for an empty listing.
            XElement page = await s3.ReadDocumentAsync(request, token);
            return page.Text("IsTruncated") is null ? throw Malformed() : page;
        }
        catch (S3ClientException refusal) when (!isPlain && refusal.Status == HttpStatusCode.NotImplemented)
        {
            _isUnsupported = true;
            return await ReadAsync(start, after, token);
        }
    }

    private BackupException Malformed() =>
        new(BackupFault.Refused, $"The answer of {s3.Endpoint} is no listing of S3. Is this its S3 address?");
}

/// <param name="Id">Null on a server without versions.</param>
internal sealed record S3Version(string Path, string? Id, long SizeBytes, bool IsMarker);
